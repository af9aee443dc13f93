package stacks

import (
	"bytes"
	"context"
	"debug/buildinfo"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"go/version"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"sort"
	"strings"
	"time"

	"github.com/prometheus/procfs"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// A Go program takes no preload, and SIGQUIT would end it. So this file reads its goroutines from /proc/PID/mem, with
// the tables that the Go runtime keeps for its own tracebacks. `go run` strips the symbols that a debugger needs, and
// debug/gosym does not know inlined calls such as db.Exec. A program with another layout gives no stacks.

// The layout of 64-bit programs since Go 1.20.
const (
	tableMagic = 0xfffffff1

	// Words of runtime.moduledata. The length of a slice follows its address.
	moduleNames, moduleUnits, moduleFiles, moduleValues, moduleFuncs, moduleIndex = 1, 4, 7, 10, 13, 16
	moduleText, moduleTextEnd, moduleBSS, moduleBSSEnd                            = 22, 23, 28, 29
	moduleFuncData, moduleFuncDataBefore127                                       = 43, 40

	// Offsets in runtime._func.
	funcName, funcFrameSizes, funcFiles, funcLines, funcTableCount, funcUnit, funcTables = 4, 16, 20, 24, 28, 32, 44
	// The tables and the data of a function that describe its inlined calls, and the layout of runtime.inlinedCall.
	inlineIndexTable, inlineTreeData, inlinedSize, inlinedParent = 2, 3, 16, 8

	// Offsets in runtime.g.
	gStackEnd, gSP, gPC, gSelf = 8, 56, 64, 72
)

const (
	mostGoroutines = 10_000
	mostFrames     = 300
	largestRead    = 16 << 20
)

// goProgram is a running Go program that was built from the project.
type goProgram struct {
	pid     int
	memory  *os.File
	isARM   bool
	module  uint64    // address of runtime.firstmoduledata
	data    uint64    // address of the data of all functions
	all     uint64    // address of runtime.allgs
	root    string    // of the project
	trimmed string    // the root as -trimpath writes it; "" outside a module
	built   time.Time // a newer source file has other lines; zero if the go command has just checked that
	sites   map[uint64]callSite
}

// callSite describes a return address.
type callSite struct {
	function  string // "" if the tables do not have the address
	frameSize uint64
	frames    []Frame
}

func goProgramsIn(group int, project *Project) (found []runtime) {
	all, _ := procfs.AllProcs() // none without /proc
	for _, proc := range all {
		if !process.IsBelow(group, proc.PID) {
			continue
		}
		g := &goProgram{pid: proc.PID, root: project.root, trimmed: importPath(project.root), sites: map[uint64]callSite{}}
		isReadable := g.open() && g.hasProjectFiles() && g.findGoroutines()
		if isReadable {
			found = append(found, g)
		} else {
			g.close()
		}
	}
	return found
}

var (
	moduleLine   = regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`)
	inBuildCache = regexp.MustCompile(`/[0-9a-f]{64}-d/`)
	goLibrary    = regexp.MustCompile(`(^|/)vendor/|@v\d`)
)

func importPath(root string) string {
	for dir := root; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		text, _ := os.ReadFile(filepath.Join(dir, "go.mod")) // most folders have none
		if m := moduleLine.FindSubmatch(text); m != nil {
			return path.Join(string(m[1]), below(dir, root))
		}
	}
	return ""
}

// open finds the module data, which begin with the addresses of the tables and of the names in them.
func (g *goProgram) open() bool {
	exe := fmt.Sprintf("/proc/%d/exe", g.pid)
	file, err := elf.Open(exe)
	if err != nil {
		return false
	}
	defer file.Close()
	tables := file.Section(".gopclntab")
	g.isARM = file.Machine == elf.EM_AARCH64
	if tables == nil || !g.isARM && file.Machine != elf.EM_X86_64 {
		return false
	}
	g.memory, err = os.Open(fmt.Sprintf("/proc/%d/mem", g.pid))
	if err != nil || g.half(tables.Addr) != tableMagic {
		return false
	}
	name, _ := os.Readlink(exe)
	if info, err := os.Stat(exe); err == nil && !inBuildCache.MatchString(name) {
		g.built = info.ModTime()
	}
	const namesOffset = 32 // in runtime.pcHeader
	begin, _ := binary.Append(nil, binary.LittleEndian, []uint64{tables.Addr, tables.Addr + g.word(tables.Addr+namesOffset)})
	for _, section := range file.Sections {
		if section.Name != ".go.module" && section.Name != ".noptrdata" {
			continue
		}
		if at := bytes.Index(g.read(section.Addr, section.Size), begin); at >= 0 {
			g.module = section.Addr + uint64(at)
		}
	}
	build, err := buildinfo.ReadFile(exe)
	if err != nil || g.module == 0 {
		return false
	}
	g.data = g.field(moduleFuncData)
	if version.Compare(build.GoVersion, "go1.27") < 0 {
		g.data = g.field(moduleFuncDataBefore127)
	}
	return true
}

func (g *goProgram) close() { _ = g.memory.Close() } // it was only read, and may be nil

func (g *goProgram) hasProjectFiles() bool {
	names := string(g.read(g.field(moduleFiles), g.field(moduleFiles+1)))
	for name := range strings.SplitSeq(names, "\x00") {
		if g.projectFile(name) != "" {
			return true
		}
	}
	return false
}

// projectFile is the absolute path of a file that the program names; "" for a library, or if the file has changed.
func (g *goProgram) projectFile(name string) string {
	inside, isInside := strings.CutPrefix(name, g.root+"/")
	if !isInside && g.trimmed != "" {
		inside, isInside = strings.CutPrefix(name, g.trimmed+"/")
	}
	if !isInside || goLibrary.MatchString(inside) {
		return ""
	}
	file := filepath.Join(g.root, inside)
	info, err := os.Stat(file)
	if err != nil || !g.built.IsZero() && info.ModTime().After(g.built) {
		return ""
	}
	return file
}

// findGoroutines looks among the global variables for the slice of all goroutines. A goroutine holds its own address.
func (g *goProgram) findGoroutines() bool {
	isGoroutine := func(at uint64) bool { return at != 0 && g.word(at+gSelf) == at }
	begin := g.field(moduleBSS)
	globals := g.read(begin, g.field(moduleBSSEnd)-begin)
	for at := 0; at+24 <= len(globals); at += 8 {
		word := func(n int) uint64 { return binary.LittleEndian.Uint64(globals[at+8*n:]) }
		list, length, capacity := word(0), word(1), word(2)
		isSlice := length >= 2 && length <= capacity && capacity <= 2*mostGoroutines
		if isSlice && isGoroutine(g.word(list)) && isGoroutine(g.word(list+8*(length-1))) {
			g.all = begin + uint64(at)
			return true
		}
	}
	return false
}

// calls waits briefly for goroutines that run, since only a parked goroutine has saved its position.
func (g *goProgram) calls(ctx context.Context) ([]call, error) {
	const tries = 25
	calls, running := g.parked()
	for n := 0; n < tries && running; n++ {
		time.Sleep(time.Millisecond)
		calls, running = g.parked()
	}
	if g.word(g.all) == 0 {
		return nil, fmt.Errorf("process %d has ended", g.pid)
	}
	return calls, ctx.Err()
}

func (g *goProgram) parked() (calls []call, othersRun bool) {
	list := g.word(g.all)
	for n := range min(g.word(g.all+8), mostGoroutines) {
		at := g.word(list + 8*n)
		pc, sp := g.word(at+gPC), g.word(at+gSP)
		switch function := g.siteOf(pc).function; {
		case function == "runtime.gopark" && sp != 0:
			calls = append(calls, call{ID: fmt.Sprint(g.pid, "/", n), Frames: g.unwind(pc, sp, g.word(at+gStackEnd))})
		case strings.HasPrefix(function, "runtime.goexit"), function == "runtime.notetsleepg": // ended, or waits for signals
		default:
			othersRun = true
		}
	}
	return calls, othersRun
}

// unwind returns no frames unless it reaches the bottom of the stack.
func (g *goProgram) unwind(pc, sp, end uint64) (frames []Frame) {
	for n := 0; n < mostFrames && sp <= end; n++ {
		site := g.siteOf(pc)
		frames = append(frames, site.frames...)
		switch {
		case site.function == "":
			return nil
		case site.function == "runtime.goexit":
			return frames
		case g.isARM:
			pc, sp = g.word(sp), sp+site.frameSize
		default:
			pc, sp = g.word(sp+site.frameSize), sp+site.frameSize+8
		}
	}
	return nil
}

func (g *goProgram) siteOf(returnAddress uint64) callSite {
	site, known := g.sites[returnAddress]
	if !known {
		site = g.describe(returnAddress - 1)
		g.sites[returnAddress] = site
	}
	return site
}

func (g *goProgram) describe(pc uint64) callSite {
	text, index := g.field(moduleText), g.field(moduleIndex)
	if pc < text || pc >= g.field(moduleTextEnd) {
		return callSite{}
	}
	next := sort.Search(int(g.field(moduleIndex+1)), func(n int) bool { return text+g.half(index+8*uint64(n)) > pc })
	function := g.field(moduleFuncs) + g.half(index+8*uint64(next)-4)
	offset := pc - text - g.half(function)
	lookUp := func(table uint64) int64 { return g.valueAt(g.half(function+table), offset) }
	site := callSite{function: g.text(g.field(moduleNames) + g.half(function+funcName)), frameSize: uint64(lookUp(funcFrameSizes))}
	tables := g.half(function + funcTableCount)
	for inner := int64(largestRead); ; {
		file := g.half(g.field(moduleUnits) + 4*(g.half(function+funcUnit)+uint64(lookUp(funcFiles))))
		if name := g.projectFile(g.text(g.field(moduleFiles) + file)); name != "" {
			site.frames = append(site.frames, Frame{name, int(lookUp(funcLines))})
		}
		if tables <= inlineIndexTable {
			return site
		}
		inlined := lookUp(funcTables + 4*inlineIndexTable)
		if inlined < 0 {
			return site
		}
		tree := g.data + g.half(function+funcTables+4*(tables+inlineTreeData))
		offset = g.half(tree + inlinedSize*uint64(inlined) + inlinedParent)
		if inlined >= inner || offset == 0 || lookUp(funcLines) < 0 { // a caller precedes its inlined calls in the tree
			return callSite{}
		}
		inner = inlined
	}
}

// valueAt decodes a table of a function, whose pairs of varints change a value and advance the offset. It returns -1
// if the table has no value at an offset.
func (g *goProgram) valueAt(table, offset uint64) int64 {
	const longestTable = 32 << 10
	instruction := uint64(1)
	if g.isARM {
		instruction = 4
	}
	pairs := bytes.NewReader(g.read(g.field(moduleValues)+table, longestTable))
	for value, end := int64(-1), uint64(0); table != 0; {
		change, _ := binary.ReadVarint(pairs) // the next read fails too
		length, err := binary.ReadUvarint(pairs)
		if err != nil || change == 0 && end > 0 {
			break
		}
		value, end = value+change, end+length*instruction
		if offset < end {
			return value
		}
	}
	return -1
}

// read gives zeros for memory that cannot be read.
func (g *goProgram) read(at, size uint64) []byte {
	data := make([]byte, min(size, largestRead))
	_, _ = g.memory.ReadAt(data, int64(at))
	return data
}

func (g *goProgram) word(at uint64) uint64 { return binary.LittleEndian.Uint64(g.read(at, 8)) }
func (g *goProgram) half(at uint64) uint64 { return uint64(binary.LittleEndian.Uint32(g.read(at, 4))) }
func (g *goProgram) field(n uint64) uint64 { return g.word(g.module + 8*n) }

func (g *goProgram) text(at uint64) string {
	const longest = 1024
	text, _, _ := bytes.Cut(g.read(at, longest), []byte{0})
	return string(text)
}
