# Idemstorm loads this file into each Ruby process of a test. It does nothing until a finding is played again. Then it
# reports the stacks of all threads. preloads.go has the protocol.
#
# It requires no library, since Bundler may want another version of it.
module IdemstormStacks
  class << self
    def register
      File.write(own_file(''), '')
    rescue StandardError
      nil # the test then shows no line
    end

    def answer
      answered = nil
      loop do
        question = File.read(own_file('.question'))
        File.write(own_file('.answer'), %({"question":#{quote(question)},"calls":[#{calls.join(',')}]})) if question != answered
        answered = question
        sleep 0.002
      end
    rescue StandardError
      nil # the test has removed its question
    end

    private

    def own_file(ending)
      File.join(__dir__, 'processes', "#{Process.pid}#{ending}")
    end

    def quote(text)
      %("#{text.gsub(/["\\\x00-\x1f]/) { |character| format('\\u%04x', character.ord) }}")
    end

    def calls
      Thread.list.map do |thread|
        frames = (thread.backtrace_locations || []).map { |location| frame_of(location) }.compact
        frames = frames.chunk(&:itself).map(&:first) # a method in C repeats the line of its caller
        %({"id":"#{Process.pid}/#{thread.object_id}","frames":[#{frames.join(',')}]})
      end
    end

    def frame_of(location)
      file = File.expand_path(location.absolute_path || location.path || '') # config.ru is evaluated, and has only a path
      %({"file":#{quote(file)},"line":#{location.lineno}}) unless file.match?(%r{/gems/|/lib/ruby/})
    end
  end

  # Ruby calls Process._fork since version 3.1, as for the workers of Puma.
  module Fork
    def _fork
      super.tap { |pid| IdemstormStacks.register if pid.zero? }
    end
  end
end

begin
  trap('URG') { Thread.new { IdemstormStacks.answer } }
  Process.singleton_class.prepend(IdemstormStacks::Fork) if Process.respond_to?(:_fork)
  IdemstormStacks.register
rescue StandardError
  nil
end
