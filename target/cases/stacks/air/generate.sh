GOBIN=$PWD/../bin go install github.com/air-verse/air@v1.69.0
go mod init example.com/shop
../bin/air init
cp -R ../planted/. .
echo 'DATABASE_URL=postgres://shop@localhost/shop' > .env
go get github.com/jackc/pgx/v5/stdlib@v5.14.1
go build -o /dev/null . # the packages are compiled, as on a developer's machine
