package target

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestAFileOfEachVersionMeansWhatTheNewestMeans(t *testing.T) {
	const fields = "start: {command: [serve]}\nsetup: [{request: {path: /login}}]\nrequest: {path: /orders}\n"
	newest, err := Parse("shop.yaml", []byte(fields))
	if err != nil || !newest.WantsSeal() || !newest.MayRewind() || len(newest.Warnings()) > 0 {
		t.Fatalf("without a version: %v, %+v", err, newest)
	}
	for version := 1; version <= Version; version++ {
		got, err := Parse("shop.yaml", fmt.Appendf(nil, "version: %d\n%s", version, fields))
		if err != nil {
			t.Fatal(err)
		}
		for field := range reflect.TypeFor[Target]().Fields() {
			of := func(t Target) any { return reflect.ValueOf(t).FieldByIndex(field.Index).Interface() }
			if field.IsExported() && !reflect.DeepEqual(of(got), of(newest)) {
				t.Errorf("version %d: %s is %v", version, field.Name, of(got))
			}
		}
		told := strings.Join(got.Warnings(), "\n")
		if strings.Contains(told, "--strict") != (version < 6) || strings.Contains(told, "--thorough") != (version < 4) || len(got.Warnings()) > 1 {
			t.Errorf("version %d: the warnings are %q", version, told)
		}
	}
}
