package html

import (
	"io"
	"strings"

	"github.com/idemstorm/idemstorm/reports/model"
)

// WriteTest writes the test of one route.
func WriteTest(w io.Writer, v model.Test) error {
	return pages().ExecuteTemplate(w, "combined", struct {
		PageHead
		Test model.Test
	}{NewPageHead(strings.ToUpper(v.Word)+": "+v.Name+" – Idemstorm", Stylesheet), v})
}

// WriteRoutes writes the test of several routes.
func WriteRoutes(w io.Writer, v model.Routes) error {
	return pages().ExecuteTemplate(w, "routes", struct {
		PageHead
		Test model.Routes
	}{NewPageHead(strings.ToUpper(v.Word)+": "+v.Name+" – Idemstorm", Stylesheet), v})
}
