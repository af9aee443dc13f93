package evidence

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/go-faster/jx"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/base/pile"
)

// decoder reads an evidence file row by row. A long run leaves hundreds of megabytes of rows. The file is mapped into memory, and the part that was read is
// given back, so that the file takes no memory of its own.
type decoder struct {
	*jx.Decoder
	data     []byte
	release  func([]byte) // gives memory back; nil: data is no mapped file
	released int          // bytes at the start of data that were given back
	strings  *stringStore
}

// releaseEvery is the number of bytes after which memory is given back. It is a multiple of every page size.
const releaseEvery = 16 << 20

// decode reads a set. With pack, the replays are added to it, and the set has an empty list of them, or none if the file has none.
func decode(path string, data []byte, pack *Replays, release func([]byte)) (set Set, err error) {
	d := decoder{Decoder: jx.DecodeBytes(data), data: data, release: release, strings: newStringStore()}
	err = d.Obj(func(_ *jx.Decoder, name string) error {
		switch name {
		case "schema": // the first member: the others may have different types in a newer version
			if set.Schema, err = d.Int(); err != nil {
				return err
			}
			return atomicfile.RefuseVersion(path, set.Schema, Schema)
		case "orders":
			return decodeRows(&d, &set.Orders, d.order, nil)
		case "audits":
			return decodeRows(&d, &set.Audits, d.audit, nil)
		case "records":
			return decodeRows(&d, &set.Records, d.record, nil)
		case "replays":
			if pack == nil {
				return decodeRows(&d, &set.Replays, d.audit, nil)
			}
			var list []rawAudit
			err := decodeRows(&d, &list, d.rawAudit, pack.add)
			pack.done()
			if list != nil {
				set.Replays = []Audit{}
			}
			return err
		}
		raw, err := d.Raw()
		if err != nil || name != strings.ToLower(name) { // encoding/json would take Orders for orders
			return err
		}
		return json.Unmarshal(fmt.Appendf(nil, "{%q:%s}", name, raw), &set)
	})
	if err != nil {
		return set, err
	}
	if err := d.Skip(); err != io.EOF {
		return set, errors.New("there is more after the end of the object")
	}
	return set, nil
}

// decodeRows reads an array of objects; null stays nil. With use, each row is passed to it and not kept.
func decodeRows[T any](d *decoder, into *[]T, field func(row *T, name []byte) error, use func(*T)) error {
	if d.Next() == jx.Null {
		return d.Null()
	}
	var list pile.Of[T]
	var used T
	err := d.Arr(func(*jx.Decoder) error {
		row := &used
		if use == nil {
			row = list.Next()
		} else {
			used = *new(T)
		}
		err := d.ObjBytes(func(_ *jx.Decoder, name []byte) error {
			if at := len(d.data) - cap(name); d.release != nil && at-d.released > releaseEvery { // name is a part of data
				d.release(d.data[d.released : d.released+releaseEvery])
				d.released += releaseEvery
			}
			return field(row, name)
		})
		if use != nil && err == nil {
			use(row)
		}
		return err
	})
	*into = list.TakeAll()
	return err
}

func (d *decoder) columns() (columns map[string]string, err error) {
	raw, err := d.Raw()
	if err == nil {
		err = json.Unmarshal(raw, &columns)
	}
	return columns, err
}

func (d *decoder) order(o *Order, name []byte) (err error) {
	switch string(name) {
	case "id":
		o.ID, err = d.unique()
	case "execution":
		o.Execution, err = d.shared()
	case "leg":
		o.Leg, err = d.Int()
	case "user":
		o.User, err = d.Int64()
	case "endpoint":
		o.Endpoint, err = d.shared()
	case "key":
		o.Key, err = d.shared()
	case "operation":
		o.Operation, err = d.Int64()
	case "symbol":
		o.Symbol, err = d.shared()
	case "side":
		o.Side, err = d.shared()
	case "quantity":
		o.Quantity, err = d.Int64()
	case "amount_cents":
		o.AmountCents, err = d.Int64()
	case "status":
		o.Status, err = d.shared()
	case "at":
		o.At, err = d.shared() // its audit row has it, too
	case "saved_for":
		o.SavedFor, err = d.shared()
	case "columns":
		o.Columns, err = d.columns()
	case "values":
		o.Values, err = d.columns()
	default:
		err = d.Skip()
	}
	return err
}

func (d *decoder) audit(a *Audit, name []byte) (err error) {
	switch string(name) {
	case "id":
		a.ID, err = d.unique()
	case "execution":
		a.Execution, err = d.shared()
	case "user":
		a.User, err = d.Int64()
	case "endpoint":
		a.Endpoint, err = d.shared()
	case "key":
		a.Key, err = d.shared()
	case "operation":
		a.Operation, err = d.Int64()
	case "action":
		a.Action, err = d.shared()
	case "hash":
		a.Hash, err = d.shared()
	case "code":
		a.Code, err = d.Int()
	case "at":
		a.At, err = d.unique()
	default:
		err = d.Skip()
	}
	return err
}

// rawAudit reads a field of a row that is packed.
func (d *decoder) rawAudit(a *rawAudit, name []byte) (err error) {
	switch string(name) {
	case "id":
		a.id, err = d.StrBytes()
	case "execution":
		a.execution, err = d.StrBytes()
	case "user":
		a.user, err = d.Int64()
	case "endpoint":
		a.endpoint, err = d.StrBytes()
	case "key":
		a.key, err = d.StrBytes()
	case "operation":
		a.operation, err = d.Int64()
	case "action":
		a.action, err = d.StrBytes()
	case "hash":
		a.hash, err = d.StrBytes()
	case "code":
		a.code, err = d.Int()
	case "at":
		a.at, err = d.StrBytes()
	default:
		err = d.Skip()
	}
	return err
}

func (d *decoder) record(r *Record, name []byte) (err error) {
	switch string(name) {
	case "id":
		r.ID, err = d.unique()
	case "key":
		r.Key, err = d.shared()
	case "user":
		r.User, err = d.Int64()
	case "endpoint":
		r.Endpoint, err = d.shared()
	case "hash":
		r.Hash, err = d.shared()
	case "status":
		r.Status, err = d.shared()
	case "code":
		r.Code, err = d.Int()
	case "body":
		if d.strings.scratch, err = d.StrAppend(d.strings.scratch[:0]); err == nil {
			r.Body = d.strings.add(d.strings.scratch)
		}
	case "created_us":
		r.CreatedUS, err = d.Int64()
	case "locked_us":
		r.LockedUS, err = d.Int64()
	case "expires_us":
		r.ExpiresUS, err = d.Int64()
	default:
		err = d.Skip()
	}
	return err
}

// shared reads a string that other rows have, too: a key, a hash, an endpoint.
func (d *decoder) shared() (string, error) {
	v, err := d.StrBytes()
	if err != nil {
		return "", err
	}
	return d.strings.shared(v), nil
}

// unique reads a string that no other row has.
func (d *decoder) unique() (string, error) {
	v, err := d.StrBytes()
	if err != nil {
		return "", err
	}
	return d.strings.add(v), nil
}
