# Windows is not built: the harness needs process groups and signals.
version: 2
project_name: idemstorm

before:
  hooks:
    - go run ./cmd/idemstorm man --dir bin/man
    - mkdir -p bin/completions
    - sh -c "for shell in bash zsh fish; do go run ./cmd/idemstorm completion $shell > bin/completions/idemstorm.$shell; done"

builds:
  - main: ./cmd/idemstorm
    binary: idemstorm
    env: [CGO_ENABLED=0]
    flags: [-trimpath]
    ldflags: [-s -w]
    goos: [linux, darwin]
    goarch: [amd64, arm64]

archives:
  - formats: [tar.gz]
    files: [LICENSE, README.md, CHANGELOG.md, bin/man/*, bin/completions/*]

checksum:
  name_template: checksums.txt

changelog:
  disable: true                 # CHANGELOG.md is written by hand
