from django.core.mail import send_mail
from django.tasks import task

from .models import Member


@task
def welcome(member_id: int) -> None:
    member = Member.objects.get(pk=member_id)
    if not member.welcomed:  # A task runs again if its worker crashes.
        send_mail("Welcome", "Thank you for signing up.", "hello@example.com", [member.email])
        member.welcomed = True
        member.save(update_fields=["welcomed"])
