class PaymentsController < ApplicationController
  def create
    key = request.headers["Idempotency-Key"]
    return render json: { error: "Idempotency-Key is missing" }, status: :bad_request if key.blank?

    # The unique index lets one request create the row. A duplicate waits until that request has committed, and then finds its row.
    payment = Payment.create_or_find_by!(idempotency_key: key) { |new_payment| new_payment.cents = params.require(:cents) }
    return render json: { error: "this key belongs to another payment" }, status: :unprocessable_entity if payment.cents != params[:cents]

    render json: payment.slice(:id, :cents), status: :created
  end
end
