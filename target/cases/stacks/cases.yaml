# Each project comes from its own generator, gets a planted race, and starts with its development command.
sets: stacks
linux: true
copy: [schema.sql, listen.sh, ignored -> shop/.gitignore]
dir: shop
before: sh -e ../generate.sh
env:
  NO_COLOR: 1
  NEXT_TELEMETRY_DISABLED: 1
  CHECKPOINT_DISABLE: 1 # Prisma's telemetry
  DO_NOT_TRACK: 1
  npm_config_audit: false
with:
  create: ID=$(curl localhost:3000/vouchers --json '{"code":"spring"}' | jq -r .id)
  redeem: curl -X POST localhost:3000/vouchers/$ID/redeem
run: idemstorm test --downloads=false --curl "<create>" --curl "<redeem>" <start>
exit: 1
says: [<harm>, <read>, <write>]

cases:
  - name: NestJS
    copy: nest
    with:
      start: -- npm run start:dev
      harm: 2 new rows in credits instead of 1
      read: src/vouchers.ts:30 (step
      write: src/vouchers.ts:32 (step
  - name: Next.js with Prisma
    copy: next
    with:
      start: --schema ../schema.sql -- npm run dev
      harm: 2 new rows in credits instead of 1
      read: app/vouchers/[id]/redeem/route.ts:7 (step
      write: app/vouchers/[id]/redeem/route.ts:9 (step
  - name: Go under air
    copy: air
    with:
      start: --schema ../schema.sql -- ../bin/air
      harm: 2 new rows in credits instead of 1
      read: main.go:41 (step
      write: main.go:45 (step

  # Among the rows of rows.sql, the clicks create voucher 7 and redeem it. In a clone, it is voucher 1.
  - name: clicks
    env: &debian {PATH: "/usr/bin:<path>"} # Debian's Python and Ruby have the frameworks
    run: sh ../listen.sh idemstorm --downloads=false --data ../rows.sql <start>
    then:
      - before:
          - test -f ci.yaml
          - git init -q && git add . && git -c user.name=Test -c user.email=test@example.test commit -qm Export
          - git clone -q . ../clone && rm -r ../rows.sql runs
        run: idemstorm test ../clone/ci.yaml --only explore
        exit: 1
        says: [<harm>, <read>, <write>, both with voucher_id 1]
    cases:
      - name: Django
        copy: django
        before: test -f manage.py
        with:
          start: --migrate "python3 manage.py migrate" -- python3 manage.py runserver
          harm: 2 new rows in vouchers_credit instead of 1
          read: vouchers/views.py:26 (step
          write: vouchers/views.py:30 (step
      - name: Rails
        copy: rails
        with:
          start: --migrate "bin/rails db:migrate" -- bin/rails server
          harm: 2 new rows in credits instead of 1
          read: app/controllers/vouchers_controller.rb:9 (step
          write: app/controllers/vouchers_controller.rb:12 (step

  # Rails refuses each request while a migration is pending, and its database reports no error.
  - name: Rails without its tables
    env: *debian
    copy: rails
    with:
      start: --only explore -- bin/rails server
      harm: bin/rails db:migrate (found in the project)
      read: app/controllers/vouchers_controller.rb:9 (step
      write: app/controllers/vouchers_controller.rb:12 (step
