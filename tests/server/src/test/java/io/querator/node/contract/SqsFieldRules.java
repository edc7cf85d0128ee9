package io.querator.node.contract;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The rows of the [Contract] for the native fields that the SQS API uses.
final class SqsFieldRules {
  private static final String ATTRIBUTES = "attributes is invalid; ";
  private static final String TAGS = "tags is invalid; ";

  private SqsFieldRules() {}

  private static String attributes(String list) {
    return "{'items':[{'attributes':[" + list + "]}]}";
  }

  private static String attribute(String name, String type, String text) {
    return "{'name':'%s','type':'%s','text':'%s'}".formatted(name, type, text);
  }

  private static String numbered(int count, String format) {
    return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(","));
  }

  /// For the items of a produce or an import.
  static Rules.Builder item(Rules.Builder rules) {
    String valid = attribute("a", "String", "x");
    return rules
        .refuses(
            "trace_header is invalid; cannot contain the character U+0001",
            "{'items':[{'trace_header':'\\u0001'}]}")
        .refuses(
            "trace_header is invalid; cannot be greater than '4096' bytes",
            "{'items':[{'trace_header':'" + "é".repeat(2049) + "'}]}")
        .refuses(
            "deduplication_id is invalid; cannot contain the character U+0000",
            "{'items':[{'deduplication_id':'\\u0000'}]}")
        .refuses(
            "deduplication_id is invalid; cannot be greater than '500' characters",
            "{'items':[{'deduplication_id':'" + "x".repeat(501) + "'}]}")
        .refuses(
            ATTRIBUTES + "an item can have 10 attributes but received 11",
            attributes(numbered(11, attribute("a%s", "String", "x"))))
        .refuses(
            ATTRIBUTES + "cannot be greater than '1048576' bytes",
            attributes(attribute("a", "String", "x".repeat(1_048_570))))
        .refuses(ATTRIBUTES + "each name may occur only once", attributes(valid + "," + valid))
        .refuses(
            ATTRIBUTES + "cannot contain the character U+FFFF",
            attributes(attribute("a", "String", "\\uffff")),
            attributes(attribute("\\uffff", "String", "x")))
        .refuses(
            ATTRIBUTES + "a name has 1 to 256 characters",
            attributes(attribute("", "String", "x")),
            attributes(attribute("a".repeat(257), "String", "x")))
        .refuses(
            ATTRIBUTES
                + "the type of 'a' must be String, Number or Binary, with an optional '.label', and have at most 256 characters",
            attributes(attribute("a", "Strings", "x")),
            attributes(attribute("a", "String." + "x".repeat(250), "x")))
        .refuses(
            ATTRIBUTES + "'a' must have a value in 'text', and no other",
            attributes(attribute("a", "String", "")),
            attributes("{'name':'a','type':'String','text':'x','bytes':'eA=='}"))
        .refuses(
            ATTRIBUTES + "'a' must have a value in 'bytes', and no other",
            attributes(attribute("a", "Binary", "x")))
        .refuses(
            ATTRIBUTES + "the text of 'a' must be a decimal number",
            attributes(attribute("a", "Number.int", "1e")));
  }

  static Rules.Builder uniqueScope(Rules.Builder rules) {
    return rules
        .refuses(
            "unique_scope is invalid; must be 'group' or 'partition'",
            "{'items':[{'unique_scope':'queue'}]}")
        .refuses(
            "unique_scope is invalid; 'partition' needs a unique_key and a duration in 'unique', and no 'replace'",
            "{'items':[{'unique_scope':'partition','unique_key':'k'}]}",
            "{'items':[{'unique_scope':'partition','group':'g','unique':'5m'}]}",
            "{'items':[{'unique_scope':'partition','unique_key':'k','unique':'5m','replace':true}]}");
  }

  static Rules.Builder exactLease(Rules.Builder rules, String more) {
    String range =
        "lease timeout is invalid; must be between '0s' and '24h' but '%s' was requested";
    return rules
        .refuses(range.formatted("-1s"), "{" + more + "'lease_timeout':'-1s'}")
        .refuses(range.formatted("24h0m1s"), "{" + more + "'lease_timeout':'24h1s'}");
  }

  static Rules.Builder queue(Rules.Builder rules) {
    String tags = "{'tags':{'entries':{%s}}}";
    return rules
        .refuses(
            TAGS + "a queue can have 50 tags but received 51",
            tags.formatted(numbered(51, "'%s':''")))
        .refuses(TAGS + "cannot contain a NUL character", tags.formatted("'a':'\\u0000'"))
        .refuses(
            TAGS + "a key has 1 to 128 characters, and a value at most 256",
            tags.formatted("'':'a'"),
            tags.formatted("'" + "k".repeat(129) + "':''"),
            tags.formatted("'k':'" + "v".repeat(257) + "'"))
        .refuses(
            "sqs is invalid; cannot contain a NUL character", "{'sqs':{'entries':{'\\u0000':''}}}")
        .refuses(
            "sqs is invalid; cannot be greater than '65536' bytes",
            "{'sqs':{'entries':{'a':'" + "x".repeat(65_536) + "'}}}")
        .refuses(
            "strict_order is invalid; an SQS queue, or another queue with drop_expired, cannot have it",
            "{'strict_order':true,'drop_expired':true}",
            "{'strict_order':true,'sqs':{'entries':{'DelaySeconds':'5'}}}")
        .refuses(
            "max attempts is invalid; an SQS queue would delete its failing items, so name a dead_queue or send 0",
            "{'max_attempts':1,'dead_queue':'','strict_order':false,'drop_expired':true,'sqs':{'entries':{'DelaySeconds':'5'}}}");
  }
}
