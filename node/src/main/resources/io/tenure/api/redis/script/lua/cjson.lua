-- The cjson library of Redis, whose original is written in C. Returns the library, and a function that restores its default settings.
local null, contents_of_views = ...

local byte, char, find, format, gsub, match, sub = string.byte, string.char, string.find, string.format, string.gsub, string.match, string.sub
local floor, huge, concat = math.floor, math.huge, table.concat

local cjson = {null = null, _NAME = "cjson", _VERSION = "2.1.0"}

local DEFAULTS = {
  encode_max_depth = 1000, decode_max_depth = 1000, encode_number_precision = 14, encode_keep_buffer = true,
  encode_invalid_numbers = false, decode_invalid_numbers = true,
}
local settings = DEFAULTS

local function set(name, value)
  if value ~= nil then
    settings = settings == DEFAULTS and setmetatable({}, {__index = DEFAULTS}) or settings
    settings[name] = value ~= "off" and (value == "on" or value)
  end
end

for name, default in pairs(DEFAULTS) do
  cjson[name] = function(value)
    if type(default) == "number" and value ~= nil
        and (type(value) ~= "number" or value < 1 or (name == "encode_number_precision" and value > default)) then
      error("bad argument #1 to '" .. name .. "' (out of range)", 2)
    end
    set(name, value)
    return settings[name]
  end
end

DEFAULTS.sparse_convert, DEFAULTS.sparse_ratio, DEFAULTS.sparse_safe = false, 2, 10

function cjson.encode_sparse_array(convert, ratio, safe)
  set("sparse_convert", convert)
  set("sparse_ratio", ratio)
  set("sparse_safe", safe)
  return settings.sparse_convert, settings.sparse_ratio, settings.sparse_safe
end

local function fail(text)
  error(text, 0)
end

-- Encoding

local ESCAPES = {['"'] = '\\"', ["\\"] = "\\\\", ["/"] = "\\/", ["\b"] = "\\b", ["\f"] = "\\f", ["\n"] = "\\n", ["\r"] = "\\r", ["\t"] = "\\t"}
local UNESCAPES = {}
for plain, escaped in pairs(ESCAPES) do
  UNESCAPES[sub(escaped, 2)] = plain
end
for code = 0, 127 do
  if code < 32 or code == 127 then
    ESCAPES[char(code)] = ESCAPES[char(code)] or format("\\u%04x", code)
  end
end

local function quote(text)
  return '"' .. gsub(text, '[%z\1-\31\127"\\/]', ESCAPES) .. '"'
end

local function digits(number)
  if number ~= number or number == huge or number == -huge then
    if not settings.encode_invalid_numbers then
      fail("Cannot serialise number: must not be NaN or Inf")
    elseif settings.encode_invalid_numbers == "null" then
      return "null"
    elseif number ~= number then
      return "nan"
    end
  end
  return format("%." .. settings.encode_number_precision .. "g", number)
end

-- Returns 0 for a table that is encoded as an object.
local function array_length(value)
  local last, count = 0, 0
  for key in next, contents_of_views[value] or value do
    if type(key) ~= "number" or key < 1 or floor(key) ~= key then
      return 0
    end
    last, count = key > last and key or last, count + 1
  end
  if settings.sparse_ratio > 0 and last > count * settings.sparse_ratio and last > settings.sparse_safe then
    return settings.sparse_convert and 0 or fail("Cannot serialise table: excessively sparse array")
  end
  return last
end

local function encode(value, depth)
  local kind = type(value)
  if kind == "string" then
    return quote(value)
  elseif kind == "number" then
    return digits(value)
  elseif kind == "boolean" then
    return tostring(value)
  elseif value == nil or value == null then
    return "null"
  elseif kind ~= "table" then
    fail("Cannot serialise " .. kind .. ": type not supported")
  elseif depth > settings.encode_max_depth then
    fail("Cannot serialise, excessive nesting (" .. depth .. ")")
  end
  local parts, length = {}, array_length(value)
  if length > 0 then
    for i = 1, length do
      parts[i] = encode(rawget(value, i), depth + 1)
    end
    return "[" .. concat(parts, ",") .. "]"
  end
  for key, item in next, contents_of_views[value] or value do
    if type(key) ~= "string" and type(key) ~= "number" then
      fail("Cannot serialise " .. type(key) .. ": table key must be a number or string")
    end
    parts[#parts + 1] = quote(type(key) == "number" and digits(key) or key) .. ":" .. encode(item, depth + 1)
  end
  return "{" .. concat(parts, ",") .. "}"
end

function cjson.encode(...)
  if select("#", ...) ~= 1 then
    error("bad argument #1 to 'encode' (expected 1 argument)", 2)
  end
  return encode(..., 1)
end

-- Decoding. Each function takes a position, and returns a value and the position after it.

local function expected(what, text, at)
  fail("Expected " .. what .. " but found " .. (at > #text and "T_END" or "invalid token") .. " at character " .. at)
end

local function skip_space(text, at)
  return find(text, "[^ \t\r\n]", at) or #text + 1
end

local function utf8(code)
  if code < 0x80 then
    return char(code)
  end
  local tail, lead = "", 0x80
  repeat
    tail, code, lead = char(0x80 + code % 64) .. tail, floor(code / 64), 0x80 + lead / 2
  until code < (256 - lead) / 2
  return char(lead + code) .. tail
end

local function decode_unicode(text, at)
  local code = tonumber(match(text, "^\\u(%x%x%x%x)", at) or "", 16)
  if code and (code < 0xD800 or code > 0xDFFF) then
    return utf8(code), at + 6
  end
  local low = tonumber(match(text, "^\\u([dD][c-fC-F]%x%x)", at + 6) or "", 16)
  if not code or code > 0xDBFF or not low then
    fail("Expected value but found invalid unicode escape code at character " .. at)
  end
  return utf8(0x10000 + (code - 0xD800) * 0x400 + low - 0xDC00), at + 12
end

local function decode_string(text, at)
  local parts = {}
  at = at + 1
  while true do
    local stop = find(text, '["\\]', at) or fail("Expected value but found unexpected end of string at character " .. #text + 1)
    parts[#parts + 1] = sub(text, at, stop - 1)
    if byte(text, stop) == byte('"') then
      return concat(parts), stop + 1
    end
    local letter = sub(text, stop + 1, stop + 1)
    if letter == "u" then
      parts[#parts + 1], at = decode_unicode(text, stop)
    else
      parts[#parts + 1] = UNESCAPES[letter] or fail("Expected value but found invalid escape code at character " .. stop)
      at = stop + 2
    end
  end
end

local WORDS = {["true"] = true, ["false"] = false, null = null}

local function decode_word(text, at)
  local word = match(text, "^[%w.+-]*", at)
  local value = WORDS[word]
  if value == nil and (settings.decode_invalid_numbers or (find(word, "^%-?%d") and not find(word, "^%-?0[%dxX]"))) then
    value = not find(word, "^%.") and tonumber(word) or nil
  end
  if value == nil then
    expected("value", text, at)
  end
  return value, at + #word
end

local decode

local function decode_table(text, at, depth, closer)
  if depth > settings.decode_max_depth then
    fail("Found too many nested data structures (" .. depth .. ") at character " .. at)
  end
  local result = {}
  at = skip_space(text, at + 1)
  if sub(text, at, at) == closer then
    return result, at + 1
  end
  while true do
    local key = #result + 1
    if closer == "}" then
      if sub(text, at, at) ~= '"' then
        expected("object key string", text, at)
      end
      key, at = decode_string(text, at)
      at = skip_space(text, at)
      if sub(text, at, at) ~= ":" then
        expected("colon", text, at)
      end
      at = skip_space(text, at + 1)
    end
    result[key], at = decode(text, at, depth + 1)
    at = skip_space(text, at)
    if sub(text, at, at) == closer then
      return result, at + 1
    elseif sub(text, at, at) ~= "," then
      expected(closer == "}" and "comma or object end" or "comma or array end", text, at)
    end
    at = skip_space(text, at + 1)
  end
end

function decode(text, at, depth)
  local first = sub(text, at, at)
  if first == '"' then
    return decode_string(text, at)
  elseif first == "{" or first == "[" then
    return decode_table(text, at, depth, first == "{" and "}" or "]")
  end
  return decode_word(text, at)
end

function cjson.decode(text)
  if type(text) ~= "string" and type(text) ~= "number" then
    error("bad argument #1 to 'decode' (string expected, got " .. type(text) .. ")", 2)
  end
  text = text .. ""
  local value, at = decode(text, skip_space(text, 1), 1)
  at = skip_space(text, at)
  if at <= #text then
    expected("the end", text, at)
  end
  return value
end

return cjson, function()
  settings = DEFAULTS
end
