package integration_test

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"os"
	"strings"
	"unicode/utf16"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/text/encoding/charmap"
)

// saved is the script command "saved FORM FROM TO". It copies the text file FROM to TO, and converts it to the line
// endings, encoding or compression that FORM names, such as crlf, utf-16 or gzip.
func saved(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 || forms[args[0]] == nil {
		ts.Fatalf("usage: saved form from to")
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), forms[args[0]](ts.ReadFile(args[1])), 0o666))
}

// forms converts a text to each of the forms that saved knows.
var forms = map[string]func(string) []byte{
	"crlf":        func(text string) []byte { return []byte(strings.ReplaceAll(text, "\n", "\r\n")) },
	"cr":          func(text string) []byte { return []byte(strings.ReplaceAll(text, "\n", "\r")) },
	"marked":      func(text string) []byte { return []byte("\ufeff" + text) },
	"utf-16":      func(text string) []byte { return inUTF16("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")) },
	"utf-16-bare": inUTF16,
	"windows-1252": func(text string) []byte {
		data, _ := charmap.Windows1252.NewEncoder().Bytes([]byte(strings.ReplaceAll(text, "\n", "\r\n")))
		return data
	},
	"gzip": func(text string) []byte {
		var data bytes.Buffer
		out := gzip.NewWriter(&data)
		io.WriteString(out, text)
		out.Close()
		return data.Bytes()
	},
	"nbsp": func(text string) []byte { return []byte(strings.ReplaceAll(text, " ", "\u00a0")) },
}

// inUTF16 encodes text as little-endian UTF-16.
func inUTF16(text string) []byte {
	var data bytes.Buffer
	binary.Write(&data, binary.LittleEndian, utf16.Encode([]rune(text)))
	return data.Bytes()
}
