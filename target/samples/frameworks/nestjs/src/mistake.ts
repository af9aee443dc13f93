import { CallHandler, ExecutionContext, Injectable, NestInterceptor, OnModuleInit } from '@nestjs/common'
import { of } from 'rxjs'
import { Payment } from './payment.entity'
import { PaymentsService } from './payments.service'

// BUG=interceptor: an interceptor looks for an earlier payment, and the service then trusts it. No unique key protects the table.
@Injectable()
export class UnprotectedPayments extends PaymentsService implements OnModuleInit {
  async onModuleInit() {
    await this.payments.query('ALTER TABLE payments DROP CONSTRAINT IF EXISTS payments_idempotency_key_key')
  }

  find(idempotencyKey: string): Promise<Payment | null> {
    return this.payments.findOneBy({ idempotencyKey })
  }

  async pay(idempotencyKey: string, cents: number): Promise<Payment> {
    return this.payments.save({ idempotencyKey, cents })
  }
}

@Injectable()
export class EarlierPaymentInterceptor implements NestInterceptor {
  constructor(private readonly payments: PaymentsService) {}

  async intercept(context: ExecutionContext, next: CallHandler) {
    const key = context.switchToHttp().getRequest().headers['idempotency-key']
    const earlier = await (this.payments as UnprotectedPayments).find(key)
    return earlier ? of({ id: earlier.id, cents: earlier.cents }) : next.handle()
  }
}
