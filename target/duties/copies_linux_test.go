//go:build live

package duties_test

import "testing"

func lastCopies(route string) string {
	return "--curl=curl localhost:3000/copies/" + route + ` --json '{"title": "atlas", "reader": "ann", "copies": 2}'`
}

func TestARetryThatOnlyTheEmptyStockRefusesIsAskedAbout(t *testing.T) {
	p := newProject(t, "BROKEN=")
	p.test(lastCopies("take"), 5, "a retry did the work again when the test made room in titles.copies")
	p.add("idemstorm.yaml", "untested: [limit]\n")
	p.run(0, "Assumed: titles.copies never has room for a second execution", "check", "out")
}

func TestARaceThatTheEmptyStockHidesIsAskedAbout(t *testing.T) {
	newProject(t, "BROKEN=1").test(lastCopies("hold"), 5, "two duplicates at once both did the work")
}

func TestAProtectedRequestMayTakeTheWholeStock(t *testing.T) {
	newProject(t, "BROKEN=").test(lastCopies("hold"), 0, "duplicates with room left in titles.copies")
}

func TestAnotherValueMakesARivalForTheLastOfAStock(t *testing.T) {
	newProject(t, "BROKEN=").test(lastCopies("reserve"), 1, "titles.copies is -1")
}
