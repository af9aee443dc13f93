import json

from django.db import transaction
from django.http import JsonResponse
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_POST

from .models import Payment


@csrf_exempt
@require_POST
@transaction.atomic
def create_payment(request):
    key = request.headers.get("Idempotency-Key")
    if not key:
        return JsonResponse({"error": "Idempotency-Key is missing"}, status=400)
    cents = json.loads(request.body)["cents"]

    # The unique key lets one request create the row. A duplicate waits until that request has committed, and then gets its row.
    payment, created = Payment.objects.get_or_create(idempotency_key=key, defaults={"cents": cents})
    if payment.cents != cents:
        return JsonResponse({"error": "this key belongs to another payment"}, status=422)
    if created:
        pass  # everything else that a payment changes, in the same transaction
    return JsonResponse({"id": payment.id, "cents": payment.cents}, status=201)
