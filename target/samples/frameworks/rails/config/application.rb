require "rails"
require "active_record/railtie"
require "action_controller/railtie"

class Shop < Rails::Application
  config.load_defaults 6.1
  config.api_only = true
  config.eager_load = true
  config.active_record.dump_schema_after_migration = false
  config.secret_key_base = "only for tests"
  config.logger = Logger.new($stdout, level: :warn)
end
