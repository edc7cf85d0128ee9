from django.apps import AppConfig


class QueratorConfig(AppConfig):
    name = "querator.django"
    label = "querator"
