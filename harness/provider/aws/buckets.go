package aws

import (
	"crypto/md5"
	"encoding/xml"
	"fmt"
	"net/http"
	"regexp"
	"strings"
)

// This file answers S3, and the servers that speak its protocol. Each bucket exists, and nothing is kept.

// isForBucket tells a call by its signature. Without one, only the question for the region of a bucket is known.
func isForBucket(r *http.Request) bool {
	credential := r.Header.Get("Authorization") + r.URL.Query().Get("X-Amz-Credential")
	asksForRegion := r.Method == http.MethodGet && strings.TrimSuffix(r.URL.RawQuery, "=") == "location"
	return strings.Contains(credential, "/s3/aws4_request") || asksForRegion && !strings.Contains(strings.Trim(r.URL.Path, "/"), "/")
}

var bucketInHost = regexp.MustCompile(`^(.+)\.s3[.-]`)

// AnswerBucket answers the calls that prepare a bucket or write to it. It reports false for any other call, and for one
// that reads an object: that answer would decide what the service does.
func AnswerBucket(w http.ResponseWriter, r *http.Request, body []byte) (answered bool) {
	if !isForBucket(r) {
		return false
	}
	bucket, key, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	if m := bucketInHost.FindStringSubmatch(r.Host); m != nil {
		bucket, key = m[1], strings.TrimPrefix(r.URL.Path, "/")
	}
	answer := func(name, content string) {
		w.Header().Set("Content-Type", "application/xml")
		fmt.Fprintf(w, `%s<%s xmlns="http://s3.amazonaws.com/doc/2006-03-01/">%s</%[2]s>`, xml.Header, name, content)
	}
	tag, object := fmt.Sprintf(`"%x"`, md5.Sum(body)), element("Bucket", bucket)+element("Key", key)
	switch query := r.URL.Query(); {
	case r.Method == http.MethodDelete:
		w.WriteHeader(http.StatusNoContent)
	case r.Method == http.MethodPut && r.Header.Get("X-Amz-Copy-Source") != "":
		answer("CopyObjectResult", element("ETag", tag))
	case r.Method == http.MethodPut:
		w.Header().Set("ETag", tag)
	case r.Method == http.MethodPost && query.Has("uploads"):
		answer("InitiateMultipartUploadResult", object+element("UploadId", "1"))
	case r.Method == http.MethodPost && query.Has("uploadId"):
		answer("CompleteMultipartUploadResult", element("Location", r.URL.Path)+object+element("ETag", tag))
	case query.Has("location"):
		answer("LocationConstraint", "")
	case r.Method == http.MethodGet && bucket == "":
		answer("ListAllMyBucketsResult", "<Buckets></Buckets>")
	default:
		return r.Method == http.MethodHead && key == ""
	}
	return true
}
