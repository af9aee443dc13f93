import { Injectable } from '@nestjs/common'
import { InjectRepository } from '@nestjs/typeorm'
import { Repository } from 'typeorm'
import { Payment } from './payment.entity'

@Injectable()
export class PaymentsService {
  constructor(@InjectRepository(Payment) protected readonly payments: Repository<Payment>) {}

  // The unique key lets one request insert the row. A duplicate waits until that request has committed, and then inserts nothing.
  async pay(idempotencyKey: string, cents: number): Promise<Payment> {
    await this.payments.createQueryBuilder().insert().values({ idempotencyKey, cents }).orIgnore().execute()
    return this.payments.findOneByOrFail({ idempotencyKey })
  }
}
