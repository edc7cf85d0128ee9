from django import forms
from django.http import HttpRequest, JsonResponse
from django.shortcuts import get_object_or_404
from django.urls import path
from django.views.decorators.http import require_POST

from .models import Member
from .tasks import welcome

MemberForm = forms.modelform_factory(Member, fields=["email"])


@require_POST
def sign_up(request: HttpRequest) -> JsonResponse:
    form = MemberForm(request.POST)
    if not form.is_valid():
        return JsonResponse(form.errors, status=400)
    member = form.save()
    welcome.enqueue(member.pk)
    return JsonResponse({"id": member.pk}, status=202)


def show(request: HttpRequest, member_id: int) -> JsonResponse:
    return JsonResponse({"welcomed": get_object_or_404(Member, pk=member_id).welcomed})


urlpatterns = [path("members", sign_up), path("members/<int:member_id>", show)]
