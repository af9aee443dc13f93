// Command orders is a small order service that uses Fiber's idempotency middleware for POST /orders. SETUP selects where it keeps its state:
//
//	memory          responses and locks in this process, which is the default
//	shared-storage  responses in Redis, locks in this process
//	shared-lock     responses in Redis, locks in PostgreSQL, so that they work across processes
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/gofiber/fiber/v3"
	"github.com/gofiber/fiber/v3/middleware/idempotency"
	"github.com/gofiber/storage/redis/v3"
	"github.com/jackc/pgx/v5/pgxpool"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	db, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return fmt.Errorf("DATABASE_URL: %w", err)
	}
	defer db.Close()
	guard, err := middleware(os.Getenv("SETUP"), os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	app := fiber.New(fiber.Config{ErrorHandler: answerError})
	app.Get("/healthz", func(c fiber.Ctx) error { return c.SendStatus(fiber.StatusOK) })
	app.Use(guard)
	app.Post("/orders", orders{db}.place)
	return app.Listen("127.0.0.1:"+os.Getenv("PORT"), fiber.ListenConfig{
		DisableStartupMessage: true, GracefulContext: ctx, ShutdownTimeout: 5 * time.Second,
	})
}

// middleware configures Fiber's middleware.
func middleware(setup, databaseURL string) (fiber.Handler, error) {
	if setup == "memory" {
		return idempotency.New(), nil
	}
	config := idempotency.Config{Storage: redis.New(redis.Config{URL: os.Getenv("REDIS_URL")})}
	switch setup {
	case "shared-storage":
	case "shared-lock":
		lock, err := newAdvisoryLock(databaseURL)
		if err != nil {
			return nil, err
		}
		config.Lock = lock
	default:
		return nil, fmt.Errorf("SETUP: %q is not one of memory, shared-storage, shared-lock", setup)
	}
	return idempotency.New(config), nil
}

// answerError answers 400 to a malformed key. Fiber's own handler would answer 500.
func answerError(c fiber.Ctx, err error) error {
	if errors.Is(err, idempotency.ErrInvalidIdempotencyKey) {
		return c.Status(fiber.StatusBadRequest).JSON(fiber.Map{"error": "X-Idempotency-Key must be a UUID"})
	}
	log.Print(err)
	return c.Status(fiber.StatusInternalServerError).JSON(fiber.Map{"error": "try again"})
}
