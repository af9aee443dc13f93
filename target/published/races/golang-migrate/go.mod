module example.com/golang-migrate

go 1.27.0

require github.com/golang-migrate/migrate/v4 v4.2.4

require (
	github.com/hashicorp/errwrap v1.0.0 // indirect
	github.com/hashicorp/go-multierror v1.0.0 // indirect
	github.com/lib/pq v1.0.0 // indirect
)
