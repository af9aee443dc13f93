package schedule

// Traits are what the saved steps to a store say. They let code read a schedule without asking for the kind of store.
type Traits struct {
	Title string // in sentences; "" for a store that this release does not know
	SQL   bool   // the steps are statements
	Keys  bool   // the steps are commands, each with the name of its key first, and their tags are the reply

	// Parsed says that the explorer parses the statements and follows their transactions. The tags of an answer name each
	// command, and count its rows.
	Parsed bool
	// Snapshots says that above READ COMMITTED, a transaction that has waited for a lock sees the data from before.
	Snapshots bool
}

// traits has one line for each store that has steps. Saved schedules depend on it, so no line may go.
var traits = map[Store]Traits{
	Postgres:   {Title: "PostgreSQL", SQL: true, Parsed: true, Snapshots: true},
	MySQL:      {Title: "MySQL", SQL: true},
	Redis:      {Title: "Redis", Keys: true},
	HTTP:       {Title: "another service"},
	Memory:     {Title: "shared memory"},
	Other:      {Title: "another store"},
	"rabbitmq": {Title: "RabbitMQ"},
	"kafka":    {Title: "Kafka"},
	"nats":     {Title: "NATS"},
	"sqs":      {Title: "SQS"},
}

// Traits returns those of a store.
func (s Store) Traits() Traits { return traits[s] }

// TraitsOf returns the traits of the store with a title; none for any other name.
func TraitsOf(title string) Traits {
	for _, t := range traits {
		if t.Title == title {
			return t
		}
	}
	return Traits{}
}
