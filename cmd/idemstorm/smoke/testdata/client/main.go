// Command client stands for the tests of a project: it makes one payment at the running service.
package main

import (
	"log"
	"net/http"
	"os"
	"strings"
)

func main() {
	url := "http://127.0.0.1:" + os.Getenv("PORT") + "/payments"
	request, err := http.NewRequest(http.MethodPost, url, strings.NewReader(`{"cents": 500}`))
	if err != nil {
		log.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Idempotency-Key", "first-payment")
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		log.Fatal(err)
	}
	if answer.StatusCode != http.StatusCreated {
		log.Fatal(answer.Status)
	}
}
