package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
)

// A section is the text of a guide between a heading and the next one. Without a heading, it is the whole guide.
type section struct{ file, heading string }

// These sections have commands that need more than an empty folder, so each has a test of its own.
var (
	tryItSection   = section{"../../README.md", "Try it"}
	permitSection  = section{"../../README.md", "A procedure is a state machine"}
	townsSection   = section{"../../README.md", "Run it in two districts"}
	goGetSection   = section{"docs/go.md", "Embed motcua in Go"}
	appRoleSection = section{"docs/reference/library.md", "PostgreSQL"}
	dumpSection    = section{"docs/reference/postgresql.md", "Backups"}
	repairSection  = section{"docs/reference/recovery.md", "Repair an entry"}
	citusSection   = section{"docs/reference/postgresql.md", "Set up a cluster"}
)

// testedElsewhere lists the sections whose commands [TestGuideCommandsPrintDocumentedOutput] does not run, because another test covers them.
var testedElsewhere = []section{
	tryItSection, permitSection, townsSection, goGetSection, appRoleSection, dumpSection, repairSection, citusSection,
	{"docs/http.md", "Use it from TypeScript"}, // TestTypeScriptGuideWorksAsWritten
	{"docs/operations.md", "Install"},          // testdata/install.sh
	{"docs/failover.md", ""},                   // testdata/failover.sh, which fails if it misses a block
}

// dataKinds are the kinds of block that hold no commands.
var dataKinds = []string{"go", "html", "json", "jsx", "nginx", "po", "text", "ts", "yaml"}

// A block is a fenced block of a guide, with the heading above it.
type block struct{ heading, kind, text string }

var headingOrBlock = regexp.MustCompile("(?ms)^#+ ([^\n]*)|^( *)```([^\n]*)\n(.*?)^ *```$")

// blocksLeftOut returns the blocks of commands that [followGuide] does not run.
func blocksLeftOut(guide string) (blocks []block) {
	heading := ""
	for _, match := range headingOrBlock.FindAllStringSubmatch(guide, -1) {
		if match[1] != "" {
			heading = match[1]
			continue
		}
		indent, kind, text := match[2], match[3], match[4]
		isStep := kind == "sh" && indent == ""
		if !isStep && !slices.Contains(dataKinds, kind) {
			blocks = append(blocks, block{heading, kind, text})
		}
	}
	return blocks
}

// commands returns the blocks that the section's own test must run. It fails unless there are count of them.
func (s section) commands(t *testing.T, count int) (texts []string) {
	t.Helper()
	for _, b := range blocksLeftOut(readGuide(t, s.file)) {
		if b.heading == s.heading {
			texts = append(texts, b.text)
		}
	}
	if len(texts) != count {
		t.Fatalf("%s has %d blocks of commands under %q, want %d", s.file, len(texts), s.heading, count)
	}
	return texts
}

func TestEveryCommandBlockInGuidesIsExecutedBySomeTest(t *testing.T) {
	for _, file := range guides(t) {
		if strings.Contains(file, "/testdata/") {
			continue // these say how fixtures were made
		}
		file = strings.TrimPrefix(file, repository+"/cmd/motcua/")
		if slices.Contains(testedElsewhere, section{file: file}) {
			continue
		}
		for _, b := range blocksLeftOut(readGuide(t, file)) {
			s := section{file, b.heading}
			if !slices.Contains(testedElsewhere, s) {
				t.Errorf("%s: no test runs this block under %q; mark it sh instead of %q:\n%s", file, b.heading, b.kind, b.text)
			}
		}
	}

	const planted = "# A\n```sh\n# B\n```\n```bash\na\n```\n```text\nb\n```\n## C\n```\nc\n```\n  ```sh\n  d\n  ```\n"
	want := []block{{"A", "bash", "a\n"}, {"C", "", "c\n"}, {"C", "sh", "  d\n"}}
	if got := blocksLeftOut(planted); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

var quotedCommand = regexp.MustCompile("`(motcua )?([a-z]+[^`\n]*)`")

// unknownCommands returns the commands in a guide's sentences that name a command or flag which does not exist.
func unknownCommands(guide string) (diags []string) {
	root := newRoot()
	for _, match := range quotedCommand.FindAllStringSubmatch(fencedBlock.ReplaceAllString(guide, ""), -1) {
		c, rest, _ := root.Find(strings.Fields(match[2])) // an unknown command stays in rest
		if c == root && match[1] == "" {
			continue // it is no command of motcua
		}
		if c.HasSubCommands() && len(rest) > 0 && rest[0] != "help" {
			diags = append(diags, fmt.Sprintf("%s: no command %s", match[0], rest[0]))
		}
		for _, word := range rest {
			name, isFlag := strings.CutPrefix(word, "--")
			if isFlag && c.Flag(name) == nil {
				diags = append(diags, fmt.Sprintf("%s: no flag %s", match[0], word))
			}
		}
	}
	return diags
}

// A command within a sentence has placeholders and cannot be run, but its words and flags must exist.
func TestInlineCommandsInGuidesExist(t *testing.T) {
	for _, file := range guides(t) {
		if strings.HasSuffix(file, "CHANGELOG.md") {
			continue // it names former commands
		}
		for _, diag := range unknownCommands(readGuide(t, file)) {
			t.Errorf("%s quotes %s", file, diag)
		}
	}
	const planted = "`motcua csae`, `case lsit`, `case list --tardy`, `case list --any-overdue` and `go test --short`"
	if diags := unknownCommands(planted); len(diags) != 3 {
		t.Errorf("got %q, want the first three", diags)
	}
}

// A newcomer needs only the README to catch a district that deviates, and to replay an overdue case that is in a loop.
func TestReadmeRunsItsProcedureInTwoDistricts(t *testing.T) {
	testenv.Program(t, "bash")
	readme := readGuide(t, townsSection.file)
	firstBlock := func(kind string) string {
		_, rest, _ := strings.Cut(readme, "```"+kind+"\n")
		text, _, _ := strings.Cut(rest, "```")
		return text
	}
	commands := strings.Replace(townsSection.commands(t, 1)[0], "catalogue verify", "catalogue verify || echo status $?", 1)

	guide := "```sh\ncat > permit.yaml <<'END'\n" + firstBlock("yaml") + "END\n" + commands + "```\n" +
		"```text\nstatus 1\n" + firstBlock("text") + "```\n"
	for _, diag := range followGuide(t, guide) {
		t.Error(diag)
	}
}
