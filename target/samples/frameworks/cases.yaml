# services.yaml lists the endpoints and their mistakes. They run in this folder, since net-http needs the Go module.
cases:
  - name: each right endpoint is clean and each usual mistake is found
    slow: true
    npm: [express, nestjs]
    before:
      - cd nestjs && node_modules/.bin/tsc
      - cd spring && ./build.sh
      - cd hibernate && ./build.sh
    env:
      NO_COLOR: 1
      PATH: /usr/bin:<path> # Debian's Python and Ruby have the frameworks
      PYTHONDONTWRITEBYTECODE: 1
      JAVA_TOOL_OPTIONS: -XX:TieredStopAtLevel=1 -XX:+UseSerialGC # a JVM that optimises less starts in half the time
    run: idemstorm zoo run --list services.yaml --parallel 2 --quiet
    exit: 0
