package io.tenure.http;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import io.tenure.protocol.proto.KeyCondition;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** {@code If-Match} and {@code If-None-Match}: a key's revision is its entity tag. */
final class Preconditions {
    private static final Pattern TAG = Pattern.compile("(?:W/)?\"(-?[0-9]{1,18})\"|(-?[0-9]{1,18})");

    private Preconditions() {}

    /** What must hold for a write. */
    static List<KeyCondition> of(Request request, ByteString key) {
        List<KeyCondition> conditions = new ArrayList<>();
        List<Long> oneOf = revisions(request, HttpHeaderNames.IF_MATCH);
        if (oneOf.size() > 1) {
            throw HttpException.badRequest("If-Match takes one revision");
        }
        oneOf.forEach(revision -> conditions.add(on(key).setRevision(revision).build()));
        revisions(request, HttpHeaderNames.IF_NONE_MATCH)
                .forEach(revision ->
                        conditions.add(on(key).setRevisionNot(revision).build()));
        if (isAny(request, HttpHeaderNames.IF_MATCH)) {
            conditions.add(on(key).setPresent(true).build());
        }
        if (isAny(request, HttpHeaderNames.IF_NONE_MATCH)) {
            conditions.add(on(key).setPresent(false).build());
        }
        return conditions;
    }

    /** Whether a reader wants the key only at another revision than this. */
    static boolean wantsOther(Request request, long revision) {
        List<Long> oneOf = revisions(request, HttpHeaderNames.IF_MATCH);
        return !oneOf.isEmpty() && !oneOf.contains(revision);
    }

    /** Whether a reader has this revision already. */
    static boolean isKnown(Request request, long revision) {
        return isAny(request, HttpHeaderNames.IF_NONE_MATCH)
                || (revision > 0
                        && revisions(request, HttpHeaderNames.IF_NONE_MATCH).contains(revision));
    }

    private static KeyCondition.Builder on(ByteString key) {
        return KeyCondition.newBuilder().setKey(key);
    }

    private static boolean isAny(Request request, AsciiString header) {
        return request.headers().getAll(header).equals(List.of("*"));
    }

    private static List<Long> revisions(Request request, AsciiString header) {
        if (isAny(request, header)) {
            return List.of();
        }
        return request.headers().getAll(header).stream()
                .flatMap(line -> Stream.of(line.split(",", -1)))
                .map(tag -> revision(header, tag.strip()))
                .toList();
    }

    private static long revision(AsciiString header, String tag) {
        Matcher found = TAG.matcher(tag);
        if (!found.matches()) {
            throw HttpException.badRequest(
                    header + " is '" + Request.shown(tag) + "'; allowed: * or a revision, as in \"17\"");
        }
        return Long.parseLong(found.group(found.group(1) == null ? 2 : 1));
    }
}
