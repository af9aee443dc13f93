package variables

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const envFile = "\uFEFF# comment\r\nexport V_A = a b # comment\r\nV_B='${V_A} # \\n'\nV_C=\"${V_A}\\n\\\"\nc\"\n\nV_D=pa$$w#rd=\nV_E= # none\nV_F=#fff"

func TestAnEnvFileIsReadInItsUsualForms(t *testing.T) {
	got, err := parseEnvFile([]byte(envFile))
	want := map[string]string{"V_A": "a b", "V_B": `${V_A} # \n`, "V_C": "a b\n\"\nc", "V_D": "pa$$w#rd=", "V_E": "", "V_F": "#fff"}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Error(err, diff)
	}
}

func TestAnErrorInAnEnvFileNamesTheLineAndNoValue(t *testing.T) {
	for text, want := range map[string]string{
		"A=1\n\nhunter2": "line 3 is no assignment", "A='hunter2\nB=1": "line 1 is no assignment",
		"A=1\nB=${hunter2}": "line 2: a ${…} in B", "A=hunter2\xe9": "line 1 is not UTF-8",
		"V_A=hunter2\n" + strings.Repeat("V_A=${V_A}${V_A}\n", 60): "limit of 256 KiB",
	} {
		if _, err := parseEnvFile([]byte(text)); !strings.Contains(fmt.Sprint(err), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

func TestOnlyReferencesAreExpanded(t *testing.T) {
	s := Set{file: map[string]string{"V_A": "${V_B}"}}
	got, err := s.Expand("${V_A} ${V_B:-b} ${V_B:-}$${V_A} $V_A $$ $1 ${{number}}")
	if want := "${V_B} b ${V_A} $V_A $$ $1 ${{number}}"; err != nil || got != want {
		t.Errorf("%s, %v, want %s", got, err, want)
	}
	if _, err := s.Expand("${V_A:?missing}"); !strings.Contains(fmt.Sprint(err), "not supported") {
		t.Error(err)
	}
}

func FuzzAnEnvFileIsReadOrRefusedInOneLine(f *testing.F) {
	f.Add([]byte(envFile))
	f.Add([]byte("\xff\xfeA\x00=\x001\x00"))
	f.Fuzz(func(t *testing.T, data []byte) {
		values, err := parseEnvFile(data)
		if strings.Contains(fmt.Sprint(err), "\n") || strings.Contains(fmt.Sprint(values), "\x00") {
			t.Errorf("%q, %q", values, err)
		}
	})
}
