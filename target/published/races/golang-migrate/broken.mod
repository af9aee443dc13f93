module example.com/golang-migrate

go 1.27.0

require github.com/golang-migrate/migrate/v4 v4.1.0

require github.com/lib/pq v1.0.0 // indirect
