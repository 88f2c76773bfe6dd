package behaviour

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

// commandLine matches text that refers to the command line, such as "motcua serve", "case open" or a flag.
var commandLine = regexp.MustCompile(`(^|[^a-z])--[a-z]|motcua (init|serve|demo|audit|backup|report|export|watch|help)\b|` +
	`motcua (case|district|procedure|calendar|token|work|db)\b|` +
	`\b(case (open|do|show|list|due|erase|watch)|district (load|show|list|history|erase)|procedure (lint|publish|show|list|new)|token (new|list|revoke))\b`)

// The engine and package render serve every front end, so none of their texts names a command or a flag.
func TestErrorTextsNameNoCLICommandOrFlag(t *testing.T) {
	texts, files := 0, token.NewFileSet()
	check := func(n ast.Node) bool {
		if s, ok := n.(*ast.BasicLit); ok && s.Kind == token.STRING {
			text, _ := strconv.Unquote(s.Value) // the parser accepted it
			if texts++; commandLine.MatchString(text) {
				t.Errorf("%s: %q names a command or a flag", files.Position(s.Pos()), text)
			}
		}
		return true
	}
	checkFile := func(name string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == "testdata" {
			return filepath.SkipDir
		}
		if err != nil || filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		tree, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(tree, check)
		return nil
	}
	Must(t, filepath.WalkDir("../../..", checkFile))
	Must(t, filepath.WalkDir("../../../../adapters/render", checkFile))
	if texts < 3000 {
		t.Errorf("only %d texts were read", texts)
	}
}

func TestCommandLinePatternMatchesOnlyCommandsAndFlags(t *testing.T) {
	for text, want := range map[string]bool{
		"load it with motcua district load": true, "see district load": true, "bỏ --at": true, "--db is missing": true, "run motcua audit": true,
		"name the district": false, "this version of motcua does not know": false, "a one-stop office": false,
	} {
		if commandLine.MatchString(text) != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}
