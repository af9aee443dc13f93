package mysqlstore

import "testing"

func TestTextIsShownInUTF8WhateverItsCharacterSet(t *testing.T) {
	for charset, logged := range map[string]string{"utf8mb4": "é", "latin1": "\xe9", "utf16": "\x00\xe9", "utf32": "\x00\x00\x00\xe9"} {
		if got := (mysqlColumn{charset: charset}).inUTF8(logged); got != "é" {
			t.Errorf("%s: got %q", charset, got)
		}
	}
}
