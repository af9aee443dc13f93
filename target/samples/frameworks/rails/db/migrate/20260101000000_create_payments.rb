class CreatePayments < ActiveRecord::Migration[6.1]
  def change
    create_table :payments do |t|
      t.string :idempotency_key, null: false, index: { unique: true }
      t.integer :cents, null: false
      t.timestamps
    end
    remove_index :payments, :idempotency_key if ENV["BUG"] == "no-unique-index"
  end
end
