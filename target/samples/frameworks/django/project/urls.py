from django.urls import path

from payments.views import create_payment

urlpatterns = [path("payments", create_payment)]
