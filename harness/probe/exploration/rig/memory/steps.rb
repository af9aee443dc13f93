# Asks Idemstorm before each line that uses a variable which requests share, and waits for the answer.
# So Idemstorm decides which request goes on. Ruby loads this file because of RUBYOPT.
require "socket"

module IdemstormSteps
  ROOT = "#{Dir.pwd}/"
  HOST, PORT = ENV.fetch("IDEMSTORM_STEPS").delete_prefix("http://").split(":")
  # A thread handles a request if one of these gems has called the code.
  SERVERS = %r{/(?:puma|webrick|rack|sinatra|actionpack|falcon|thin)[-/]}
  SHARED = /@@\w|\$[a-z]\w|\bsettings\.\w/
  CONSTANT = /(?<![.:])\b[A-Z]\w*\b(?!::)/
  PATHS = Hash.new { |paths, path| paths[path] = File.expand_path(path, ROOT) }
  LINES = Hash.new { |lines, path| lines[path] = File.exist?(path) ? File.readlines(path) : [] }

  def self.at(trace)
    path = PATHS[trace.path]
    return if !path.start_with?(ROOT) || path.include?("/vendor/") || path.include?("/gems/")
    text = LINES[path][trace.lineno - 1].to_s.strip
    return unless text.match?(SHARED) || (trace.self.is_a?(Module) && text.match?(/@\w/)) || text.scan(CONSTANT).any? { |name| changes?(trace, name) }
    return unless caller_locations.any? { |place| place.path.match?(SERVERS) }
    ask("#{path.delete_prefix(ROOT)}:#{trace.lineno} #{text}")
  end

  def self.changes?(trace, constant)
    value = trace.binding.eval("defined?(#{constant}) && #{constant}") # Rails would load a file for an unknown one
    !value.frozen? && !value.is_a?(Module)
  rescue NameError # the word is part of a text
    false
  end

  def self.ask(place)
    steps = Thread.current.thread_variable_get(:idemstorm_steps) || TCPSocket.new(HOST, PORT)
    Thread.current.thread_variable_set(:idemstorm_steps, steps)
    steps.write("GET /#{place.gsub(/[^A-Za-z0-9.:]/) { |c| c.bytes.map { |b| format("%%%02X", b) }.join }} HTTP/1.1\r\nHost: idemstorm\r\n\r\n")
    nil until [nil, "\r\n"].include?(steps.gets)
  rescue SystemCallError, IOError
    Thread.current.thread_variable_set(:idemstorm_steps, nil) # Idemstorm has gone, or wants this request to go on
  end
end

TracePoint.new(:line) { |trace| IdemstormSteps.at(trace) }.enable
