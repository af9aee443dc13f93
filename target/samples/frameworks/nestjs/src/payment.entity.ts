import { Column, Entity, PrimaryGeneratedColumn } from 'typeorm'

@Entity('payments')
export class Payment {
  @PrimaryGeneratedColumn()
  id!: number

  @Column({ name: 'idempotency_key', unique: true })
  idempotencyKey!: string

  @Column()
  cents!: number
}
