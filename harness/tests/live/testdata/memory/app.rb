require "json"
require "puma"
require "puma/server"
require "securerandom"

class Payments
  MADE = []
  ANSWERS = {}
  LOCK = Mutex.new

  def self.pay(key)
    return LOCK.synchronize { make(key) } if ENV["LOCKED"] == "yes"
    make(key)
  end

  def self.make(key)
    answer = ANSWERS[key]
    unless answer
      payment = { id: SecureRandom.uuid, key: key }
      MADE << payment
      answer = ANSWERS[key] = JSON.generate(payment)
    end
    answer
  end

  def call(env)
    return [200, { "Content-Type" => "application/json" }, [JSON.generate(MADE)]] if env["REQUEST_METHOD"] == "GET"
    [201, { "Content-Type" => "application/json" }, [Payments.pay(env["HTTP_IDEMPOTENCY_KEY"])]]
  end
end

server = Puma::Server.new(Payments.new)
server.add_tcp_listener("127.0.0.1", ENV["PORT"].to_i)
server.run.join
