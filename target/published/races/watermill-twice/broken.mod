module example.com/watermill-twice

go 1.27.0

require (
	github.com/ThreeDotsLabs/watermill v1.0.2
	github.com/ThreeDotsLabs/watermill-sql v1.1.1
	github.com/lib/pq v1.2.0
	github.com/pkg/errors v0.8.1
)

require (
	github.com/google/uuid v1.1.1 // indirect
	github.com/lithammer/shortuuid/v3 v3.0.4 // indirect
	github.com/oklog/ulid v1.3.1 // indirect
)
