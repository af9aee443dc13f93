# Redmine's installation steps in one process, and an API key for its administrator.
Dir.chdir('/usr/share/redmine')
require './config/environment'

ActiveRecord::Tasks::DatabaseTasks.migrate
ActiveRecord::Base.descendants.each(&:reset_column_information)
Redmine::DefaultData::Loader.load('en')
Setting.rest_api_enabled = '1'
admin = User.find_by!(login: 'admin')
admin.update_column(:must_change_passwd, false)
Token.create!(user: admin, action: 'api').update_column(:value, '0123456789' * 4)
