class Payment < ApplicationRecord
  # BUG=no-unique-index: a validation looks for the key, and the database accepts it twice.
  if ENV["BUG"] == "no-unique-index"
    validates :idempotency_key, uniqueness: true
    singleton_class.alias_method :create_or_find_by!, :find_or_create_by!
  end
end
