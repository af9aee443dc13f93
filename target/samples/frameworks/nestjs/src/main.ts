import { Module } from '@nestjs/common'
import { APP_INTERCEPTOR, NestFactory } from '@nestjs/core'
import { TypeOrmModule } from '@nestjs/typeorm'
import { EarlierPaymentInterceptor, UnprotectedPayments } from './mistake'
import { Payment } from './payment.entity'
import { PaymentsController } from './payments.controller'
import { PaymentsService } from './payments.service'

const mistake = process.env.BUG === 'interceptor'

@Module({
  imports: [
    TypeOrmModule.forRoot({ type: 'postgres', url: process.env.DATABASE_URL, entities: [Payment] }),
    TypeOrmModule.forFeature([Payment]),
  ],
  controllers: [PaymentsController],
  providers: mistake
    ? [{ provide: PaymentsService, useClass: UnprotectedPayments }, { provide: APP_INTERCEPTOR, useClass: EarlierPaymentInterceptor }]
    : [PaymentsService],
})
class AppModule {}

async function bootstrap() {
  const app = await NestFactory.create(AppModule, { logger: ['error', 'warn'] })
  await app.listen(process.env.PORT ?? 3000)
}
bootstrap()
