// Behind a proxy, the page may be opened as /prefix instead of /prefix/. Its relative URLs would then lead
// out of the prefix. This script is loaded by a URL that has only a query, which works in both cases.
if (!location.pathname.endsWith("/")) {
  location.replace(`${location.origin}${location.pathname}/${location.search}${location.hash}`);
}
