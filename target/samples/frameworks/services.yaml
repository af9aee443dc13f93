# Each framework's payment endpoint, and the same with the usual mistake. docs/guides/frameworks.md lists them.
#
#   idemstorm zoo run --list target/samples/frameworks/services.yaml
#
# Frameworks that start slowly are explored, and not stormed too.
services:
  - {name: django, target: django/idemstorm.yaml, explore: true}
  - {name: rails, target: rails/idemstorm.yaml, explore: true}
  - {name: express, target: express/idemstorm.yaml, scenario: ../../cases/services/few-keys.yaml, explore: true}
  - {name: nestjs, target: nestjs/idemstorm.yaml, explore: true}
  - {name: php, target: php/idemstorm.yaml, scenario: ../../cases/services/few-keys.yaml, explore: true}
  - {name: net-http, target: net-http/idemstorm.yaml, scenario: ../../cases/services/few-keys.yaml, explore: true}
  - {name: spring, target: spring/idemstorm.yaml, explore: true}
  - {name: hibernate, target: hibernate/idemstorm.yaml, explore: true}

  - {name: django-mistake, target: django/idemstorm.yaml, env: {BUG: key-not-unique}, explore: true, expect: at-most-once}
  - {name: rails-mistake, target: rails/idemstorm.yaml, env: {BUG: no-unique-index}, explore: true, expect: at-most-once}
  - {name: express-mistake, target: express/idemstorm.yaml, env: {BUG: answers-in-memory}, scenario: race, expect: at-most-once}
  - {name: nestjs-mistake, target: nestjs/idemstorm.yaml, env: {BUG: interceptor}, explore: true, expect: at-most-once}
  - {name: php-mistake, target: php/idemstorm.yaml, env: {BUG: find-first}, explore: true, expect: someone-succeeds}
  - {name: net-http-mistake, target: net-http/idemstorm.yaml, env: {BUG: mutex}, scenario: race, expect: at-most-once}
  - {name: spring-mistake, target: spring/idemstorm.yaml, env: {BUG: synchronized}, explore: true, expect: at-most-once}
  - {name: hibernate-mistake, target: hibernate/idemstorm.yaml, env: {BUG: find-first}, explore: true, expect: at-most-once}
