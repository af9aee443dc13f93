# ruby orders.rb serves orders, sidekiq -r ./orders.rb pays them, and ruby orders.rb clock queues lost jobs again.
# MISTAKE is call, apart or empty; see ../cases.yaml.
require "json"
require "net/http"
require "pg"
require "sidekiq"
require "sidekiq/api"
require "webrick"

Redis.sadd_returns_boolean = false
Redis.silence_deprecations = true

def with_database
  database = PG.connect(ENV.fetch("DATABASE_URL"))
  yield database
ensure
  database&.close
end

# PayJob charges the card, and credits the account.
class PayJob
  include Sidekiq::Worker

  def perform(key)
    with_database do |db|
      order = db.exec_params("SELECT amount, paid FROM orders WHERE key = $1", [key]).first
      next if order["paid"] == "t"

      charge(key, order["amount"])
      if ENV["MISTAKE"] == "apart"
        db.exec_params("UPDATE accounts SET balance = balance + $1 WHERE id = 1", [order["amount"]])
        db.exec_params("UPDATE orders SET paid = true WHERE key = $1", [key])
      else
        db.exec_params(<<~SQL, [key])
          WITH paid AS (UPDATE orders SET paid = true WHERE key = $1 AND NOT paid RETURNING amount)
          UPDATE accounts SET balance = balance + paid.amount FROM paid WHERE id = 1
        SQL
      end
    end
  end

  def charge(key, amount)
    headers = { "Authorization" => "Bearer sk_test_example", "Content-Type" => "application/x-www-form-urlencoded" }
    headers["Idempotency-Key"] = key unless ENV["MISTAKE"] == "call"
    Net::HTTP.start("api.stripe.com", 443, use_ssl: true, read_timeout: 2) do |stripe|
      stripe.post("/v1/payment_intents", "amount=#{amount}&currency=usd", headers).value
    end
  end
end

def accept(key, amount)
  with_database do |db|
    db.exec_params("INSERT INTO orders (key, amount) VALUES ($1, $2) ON CONFLICT DO NOTHING", [key, amount])
    order = db.exec_params("SELECT amount, paid FROM orders WHERE key = $1", [key]).first
    next 422 if order["amount"].to_i != amount

    PayJob.perform_async(key) if order["paid"] == "f"
    202
  end
end

# Sidekiq loses a job whose worker dies. This queues the orders again that stay unpaid while no job waits.
def sweep
  unpaid = []
  loop do
    sleep 2
    before, unpaid = unpaid, with_database { |db| db.exec("SELECT key FROM orders WHERE NOT paid").column_values(0) }
    lost = before & unpaid
    lost.each { |key| PayJob.perform_async(key) } if lost.any? && Sidekiq::Queue.new.size.zero?
  rescue => error
    warn error.inspect
  end
end

if ARGV == ["clock"]
  sweep
elsif !Sidekiq.server?
  server = WEBrick::HTTPServer.new(BindAddress: "localhost", Port: ENV.fetch("PORT", 3000), AccessLog: [])
  server.mount_proc("/orders") do |request, response|
    key, amount = request["Idempotency-Key"], JSON.parse(request.body)["amount"]
    response.status = key ? accept(key, amount) : 400
    response.body = JSON.generate(key: key, amount: amount)
  end
  server.start
end
