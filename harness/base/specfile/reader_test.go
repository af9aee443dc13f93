package specfile

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

type sample struct {
	Env     map[string]string `yaml:"env"`
	Command []string          `yaml:"command"`
	URL     []string          `yaml:"url"`
	Body    string            `yaml:"body"`
	Count   int               `yaml:"count"`
	Inner   *sample           `yaml:"inner"`
}

func expect(t *testing.T, text string, want sample) {
	t.Helper()
	var got sample
	if err := Decode("t.yaml", []byte(text), &got); err != nil {
		t.Errorf("%q: %v", text, err)
	} else if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%q: %s", text, diff)
	}
}

func TestATextIsKeptAsTyped(t *testing.T) {
	for _, v := range []string{
		"1.10", "0123", "+4915100000", "1000000.0", "0x1F", "1_000", "1e3", "True", "no", ".inf", "2024-01-01", "12:30",
		"123456789012345678901234567890", "{{port}}", "http://127.0.0.1:{{port}}/a", "Bearer ${TOKEN:-a,b}",
	} {
		want := sample{Env: map[string]string{"A": v}, Command: []string{v}}
		expect(t, fmt.Sprintf("env: {A: %s}\ncommand: [%[1]s]", v), want)
		expect(t, fmt.Sprintf("env:\n  A: &v %s\ncommand:\n- *v", v), want)
	}
	expect(t, "count: 010\nenv: {007: !!str 1.0, B: }", sample{Count: 10, Env: map[string]string{"007": "1.0", "B": ""}})
}

func TestOwnKeysWinOverMergedOnes(t *testing.T) {
	const anchors = "x-a: &a {A: 1.0, B: a}\nx-b: &b {B: b, C: b, x-d: d}\nx-c: &c {count: 1, command: npm start}\n"
	expect(t, anchors+"env:\n  C: own\n  <<: [*a, *b]", sample{Env: map[string]string{"A": "1.0", "B": "a", "C": "own", "x-d": "d"}})
	expect(t, anchors+"inner: {<<: *c, count: 2}", sample{Inner: &sample{Count: 2, Command: []string{"npm", "start"}}})
}

func TestACommandLineGetsAShellOnlyIfItNeedsOne(t *testing.T) {
	for line, want := range map[string][]string{
		"npm start":                            {"npm", "start"},
		`java -Da="b c" '' --url={{jdbc_url}}`: {"java", "-Da=b c", "", "--url={{jdbc_url}}"},
		`sh -c 'exec ./a ${PORT}'`:             {"sh", "-c", "exec ./a ${PORT}"},
	} {
		expect(t, "command: "+line, sample{Command: want})
	}
	for _, line := range []string{"make && ./a", `./a -p "$PORT"`, "A=1 ./a", "java -jar *.jar", "./a >log", "exec ./a"} {
		expect(t, "command: "+line, sample{Command: []string{"sh", "-c", line}})
	}
	expect(t, "url: http://127.0.0.1:1", sample{URL: []string{"http://127.0.0.1:1"}})
}

func TestABodyAsAMappingIsJSON(t *testing.T) {
	for text, want := range map[string]string{
		`{z: 1.10, a: [True, ~, "1", 0123], b: 'a"<'}`:        `{"z": 1.10, "a": [true, null, "1", "0123"], "b": "a\"<"}`,
		`{r: {{unique}}, s: "{{number}}", n: {{number:1-9}}}`: `{"r": "{{unique}}", "s": "{{number}}", "n": {{number:1-9}}}`,
		`{"a": "\ud83d\ude00", "b": '\ud83d\ude00'}`:          `{"a": "😀", "b": "\\ud83d\\ude00"}`,
		"{a:1, b:c, d: 'e\u2028\x1b'}":                        `{"a": 1, "b": "c", "d": "e\u2028\u001b"}`,
		"\n  file: a\n  1: {}":                                `{"file": "a", "1": {}}`,
		`{"a":1,"b":{"c":"d"}}`:                               `{"a": 1, "b": {"c": "d"}}`,
		"|\n  a\n  ---\n  “b”\n":                              "a\n---\n“b”\n",
	} {
		expect(t, "body: "+text, sample{Body: want})
	}
}

func TestMarksAndCommentsAroundOneDocumentChangeNothing(t *testing.T) {
	for _, text := range []string{"---\ncount: 1\n...\n", "%YAML 1.2\n---\ncount: 1", "---\n---\ncount: 1\n---\n# end", "# caf\xe9\ncount: 1"} {
		expect(t, text, sample{Count: 1})
	}
}

var refused = map[string]string{
	"```yaml\ncount: 1\n```":        "Markdown fence",
	"# nothing\n":                   "the file is empty",
	"count: 1\n---\nbody: a":        "2:1: a second YAML document",
	"count: 1\n---\n---\nbody: a":   "3:1: a second YAML document",
	"count: 2.5":                    "1:8: count: 2.5 has a decimal point",
	"count: 1.000":                  "1:8: count: 1.000 has a decimal point",
	"body: caf\xe9":                 "1:7: this text is not UTF-8",
	"body: “a”":                     "typographic quote",
	"env:\n\u00a0\u00a0A: b":        "invisible space",
	"env:\n\tA: b":                  "indent with spaces",
	"body: !include a.json":         "1:7: YAML tags are not supported",
	"url: &a [*a]":                  "no anchor above it",
	"env: {<<: a}":                  "merges mappings only",
	"inner: {1: a}":                 `unknown field "1"`,
	"x-a: &a {count: a}\ninner: *a": "1:17: inner.count: ",
	"\xff\xfea\x00b":                "damaged UTF-16",
}

func TestWhatWouldBeMisreadIsRefused(t *testing.T) {
	for text, want := range refused {
		if err := Decode("t.yaml", []byte(text), new(sample)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// pastLimits are files by the limit that they exceed.
func pastLimits() map[string][]string {
	aliases := "x-0: &a0 [a, a]\n"
	for i := range 40 {
		aliases += fmt.Sprintf("x-%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}
	return map[string][]string{
		"256 KiB":    {strings.Repeat("a: b\n", 1<<20)},
		"64 levels":  {strings.Repeat("[", 256<<10), strings.Repeat("{a: ", 25_000), strings.Repeat("- ", 50_000)},
		"20000 keys": {strings.Repeat("a: b\n", 50_000)},
		"1000 bytes": {strings.Repeat("{"+strings.Repeat("a", 900)+": ", 60) + "[" + strings.Repeat("a,", 9000) + "]" + strings.Repeat("}", 60)},
		"4 MiB":      {aliases},
	}
}

func TestAFilePastALimitIsRefusedWithLittleMemory(t *testing.T) {
	for limit, texts := range pastLimits() {
		for _, text := range texts {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			err := Decode("t.yaml", []byte(text), new(sample))
			runtime.ReadMemStats(&after)
			if used := (after.TotalAlloc - before.TotalAlloc) >> 20; used > 100 || !strings.Contains(fmt.Sprint(err), "limit of "+limit) {
				t.Errorf("%.20q: %.200v after %d MiB, want the limit of %s", text, err, used, limit)
			}
		}
	}
}

func BenchmarkRefusal(b *testing.B) {
	for limit, texts := range pastLimits() {
		b.Run(limit, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if Decode("t.yaml", []byte(texts[0]), new(sample)) == nil {
					b.Fatal("accepted")
				}
			}
		})
	}
}

func FuzzAFileIsDecodedOrRefusedInOneLine(f *testing.F) {
	for text := range refused {
		f.Add([]byte(text))
	}
	f.Add([]byte("x-a: &a {command: a 'b'}\ninner: {<<: *a, body: {a: [{{number}}]}}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		err := Decode("t.yaml", data, new(sample))
		if err != nil && (!strings.HasPrefix(err.Error(), "t.yaml:") || strings.Contains(err.Error(), "\n")) {
			t.Errorf("%q", err)
		}
	})
}
