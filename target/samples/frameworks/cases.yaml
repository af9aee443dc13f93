# services.yaml lists the endpoints and their mistakes. They run in this folder, since net-http needs the Go module.
env:
  NO_COLOR: 1
run: idemstorm zoo run --list services.yaml --parallel 2 --quiet <names>
exit: 0

cases:
  # A storm finds the mistake of the first, and the explorer that of the second.
  - name: Express and PHP are clean and their usual mistakes are found
    npm: express
    with: {names: express express-mistake php php-mistake}
  - name: each right endpoint is clean and each usual mistake is found
    sets: rules
    slow: true
    npm: [express, nestjs]
    before:
      - mkdir <tmp>/debian && ln -s /usr/bin/python3 /usr/bin/ruby <tmp>/debian
      - cd nestjs && node_modules/.bin/tsc
      - cd spring && ./build.sh
      - cd hibernate && ./build.sh
    env:
      PATH: <tmp>/debian:<path> # Debian's Python and Ruby have the frameworks
      PYTHONDONTWRITEBYTECODE: 1
      JAVA_TOOL_OPTIONS: -XX:TieredStopAtLevel=1 -XX:+UseSerialGC # a JVM that optimises less starts in half the time
    with: {names: ""}
