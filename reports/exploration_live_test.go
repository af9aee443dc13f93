//go:build live

package reports

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
)

func TestExplorationPagesOpenWithoutComplaintOrRequestAtEveryWidth(t *testing.T) {
	dir := t.TempDir()
	b := startBrowser(t)
	for name, write := range explorations {
		if filepath.Ext(name) != ".html" {
			continue
		}
		path := filepath.Join(dir, name)
		if err := atomicfile.Write(path, write); err != nil {
			t.Fatal(err)
		}
		for _, w := range looks() {
			l := ask[layout](t, b, path, w, measure)
			b.keep(t, strings.TrimSuffix(name, ".html")+"-"+w.name)
			if l.Overflow > 0 || !l.Styled || l.Nameless > 0 || (name == "raced.html" || name == "lost.html") != (l.Charts == 1) {
				t.Errorf("%s in %s: %+v", name, w.name, l)
			}
			if crossed := ask[[]string](t, b, path, w, crossings); len(crossed) > 0 {
				t.Errorf("%s in %s: %q", name, w.name, crossed)
			}
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.complaints) > 0 {
		t.Errorf("the browser complained: %q", b.complaints)
	}
	for _, r := range b.requests {
		if !strings.HasPrefix(r, "file://"+dir) && r != "data:," {
			t.Errorf("a page asked for %s", r)
		}
	}
}

// crossings finds, as the browser set them, texts of a drawing that lie over one another or beyond its edge.
const crossings = `(() => {
  const out = [];
  for (const svg of document.querySelectorAll('svg[role=img]')) {
    const frame = svg.getBoundingClientRect();
    if (frame.width === 0) continue;
    const texts = [...svg.querySelectorAll('text')].filter(t => t.textContent.trim()).map(t => [t.textContent, t.getBoundingClientRect()]);
    texts.forEach(([a, r], i) => {
      if (r.left < frame.left - 1 || r.right > frame.right + 1 || r.bottom > frame.bottom + 1) out.push(a + ' lies beyond the edge');
      for (const [b, q] of texts.slice(0, i)) {
        if (r.left < q.right - 1 && q.left < r.right - 1 && r.top < q.bottom - 3 && q.top < r.bottom - 3) out.push(a + ' lies over ' + b);
      }
    });
  }
  return out;
})()`
