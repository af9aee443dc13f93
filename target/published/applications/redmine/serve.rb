# Serves Redmine with Puma, which its Gemfile does not list.
require 'puma'
require 'puma/cli'

Dir.chdir('/usr/share/redmine')
Puma::CLI.new(['--quiet', '--bind', "tcp://127.0.0.1:#{ENV.fetch('PORT')}"]).run
