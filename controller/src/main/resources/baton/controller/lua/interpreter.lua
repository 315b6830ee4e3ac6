-- Loads one script and calls its functions for the controller. LuaChannel describes the messages.
local detach = ...

local input = assert(io.open("/proc/self/fd/0", "rb"))
local output = assert(io.open("/proc/self/fd/1", "wb"))
detach()
io.stdout:setvbuf("line")

-- The script may replace any global.
local read, write, flush, exit = input.read, output.write, output.flush, os.exit
local concat, format, sub = table.concat, string.format, string.sub
local compile, unpack, number_type = loadstring or load, unpack or table.unpack, math.type
local error, next, pcall, rawget, rawset, select = error, next, pcall, rawget, rawset, select
local setmetatable, tonumber, tostring, type, globals = setmetatable, tonumber, tostring, type, _G

local MOST_DEPTH = 16

local function encode(value, parts, depth)
  local kind = type(value)
  if kind == "string" then
    parts[#parts + 1] = format("s%d\n", #value)
    parts[#parts + 1] = value
  elseif kind == "number" then
    local is_integer = number_type and number_type(value) == "integer"
    parts[#parts + 1] = format(is_integer and "i%d\n" or "d%.17g\n", value)
  elseif kind == "boolean" then
    parts[#parts + 1] = value and "t\n" or "f\n"
  elseif kind == "nil" then
    parts[#parts + 1] = "n\n"
  elseif kind == "table" and depth <= MOST_DEPTH then
    local header, size = #parts + 1, 0
    parts[header] = ""
    for key, item in next, value do
      size = size + 1
      encode(key, parts, depth + 1)
      encode(item, parts, depth + 1)
    end
    parts[header] = format("m%d\n", size)
  else
    error("cannot convert this " .. kind, 0)
  end
end

local function send(...)
  local values, count = { ... }, select("#", ...)
  local parts = { format("%d\n", count) }
  for i = 1, count do
    encode(values[i], parts, 0)
  end
  write(output, concat(parts))
  flush(output)
end

local function line()
  return read(input, "*l") or exit(0)
end

local record

local function decode()
  local text = line()
  local tag, number = sub(text, 1, 1), tonumber(sub(text, 2))
  if tag == "s" then
    return number == 0 and "" or read(input, number) -- read(0) would wait for more input
  elseif tag == "d" or tag == "i" then
    return number or 0 / 0
  elseif tag == "t" or tag == "f" then
    return tag == "t"
  elseif tag == "m" then
    local items = {}
    for _ = 1, number do
      local key = decode()
      items[key] = decode()
    end
    return items
  elseif tag == "r" then
    local kind = decode()
    return record(kind, decode())
  end
  return nil
end

local function receive()
  local values, count = {}, tonumber(line())
  for i = 1, count do
    values[i] = decode()
  end
  return unpack(values, 1, count)
end

-- An error names the line of the script that called the caller of this function.
local function request(...)
  send(...)
  local ok, value = receive()
  if not ok then
    error(value, 3)
  end
  return value
end

local function as_text(value)
  local kind = type(value)
  return (kind == "string" or kind == "number") and tostring(value) or nil
end

local function as_number(value)
  local number = as_text(value) and tonumber(value)
  return number and number + 0.0
end

local function read_field(proxy, field)
  local meta = getmetatable(proxy)
  return (request("read", meta.kind, meta.key, as_text(field) or ""))
end

local function write_field(proxy, field, value)
  local meta = getmetatable(proxy)
  local name = as_text(field) or ""
  if not request("write", meta.kind, meta.key, name, type(value), as_text(value), as_number(value))
  then
    rawset(proxy, field, value)
  end
end

function record(kind, key)
  return setmetatable({}, { __index = read_field, __newindex = write_field, kind = kind, key = key })
end

local function ask(name, ...)
  return (request("ask", name, ...))
end

local function define_slurm(constants, functions)
  local slurm = constants
  globals.slurm = slurm
  for _, name in next, functions do
    slurm[name] = function(argument)
      return (request("slurm", name, argument))
    end
  end
  function slurm.log(level, text)
    if text == nil then
      level, text = 0, level
    end
    send("log", as_number(level) or 0.0, as_text(text) or "(null)")
  end
  function slurm.error(text)
    send("error", as_text(text) or "(null)")
  end
  -- As in slurmctld, trailing nil arguments do not reach string.format.
  function slurm.log_error(...)
    slurm.error(format(unpack({ ... })))
  end
  for level, name in next, { "info", "verbose", "debug", "debug2", "debug3", "debug4" } do
    slurm["log_" .. name] = function(...)
      slurm.log(level - 1, format(unpack({ ... })))
    end
  end
end

local commands = {}

function commands.load(constants, functions, prelude, path, source, required)
  define_slurm(constants, functions)
  assert(compile(prelude, "=prelude"))(ask)
  local script, problem = compile(source, "@" .. path)
  if not script then
    error(problem, 0)
  end
  local code = as_number((script())) or 0
  if code ~= 0 then
    error(format("%s: returned %g on load", path, code), 0)
  end
  for _, name in next, required do
    if type(rawget(globals, name)) ~= "function" then
      error(format("%s: missing required function %s", path, name), 0)
    end
  end
end

function commands.call(name, ...)
  local called = rawget(globals, name)
  if called == nil then
    return 0
  end
  return called(...)
end

local function obey(command, ...)
  local ok, result = pcall(commands[command], ...)
  if ok then
    send("returned", as_number(result))
  else
    send("raised", as_text(result) or "error of type " .. type(result))
  end
end

while true do
  obey(receive())
end
