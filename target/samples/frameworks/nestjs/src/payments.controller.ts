import { BadRequestException, Body, Controller, Headers, Post, UnprocessableEntityException } from '@nestjs/common'
import { PaymentsService } from './payments.service'

@Controller('payments')
export class PaymentsController {
  constructor(private readonly payments: PaymentsService) {}

  @Post()
  async create(@Headers('idempotency-key') key: string, @Body('cents') cents: number) {
    if (!key) throw new BadRequestException('Idempotency-Key is missing')
    const payment = await this.payments.pay(key, cents)
    if (payment.cents !== cents) throw new UnprocessableEntityException('this key belongs to another payment')
    return { id: payment.id, cents: payment.cents }
  }
}
