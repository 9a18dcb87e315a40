# The same chat in each framework. frameworks.test.mjs adds the tracing, and calls one function.
from contextlib import suppress
from openai import BadRequestError

MODEL = "gpt-5.4"
INSTRUCTIONS = "You work for a shop."
PROMPTS = ["Refund order A7", "Refund order B9", "Try A7 again"]
# Enough to exceed OpenTelemetry's default of 128 attributes in a span.
SMALL_TALK = [{"role": role, "content": "Hello"} for role in ["user", "assistant"] * 35]

def refund_tool(error_type):
    def refund(order: str) -> str:
        """Refunds an order."""
        if order != "A7":
            raise error_type(f"there is no order {order}")
        return "refunded"
    return refund

def chat_with_pydantic(session):
    from pydantic_ai import Agent, ModelHTTPError, ModelRetry

    tools = [refund_tool(ModelRetry)]
    agent = Agent(f"openai-responses:{MODEL}", instructions=INSTRUCTIONS, tools=tools)
    history = []
    with suppress(ModelHTTPError):
        for prompt in PROMPTS:
            result = agent.run_sync(prompt, message_history=history, conversation_id=session)
            history = result.all_messages()

def chat_with_openai(session):
    from agents import Agent, Runner, function_tool
    from openinference.instrumentation import using_session

    tools = [function_tool(refund_tool(ValueError), failure_error_function=lambda _, e: str(e))]
    agent = Agent("support", model=MODEL, instructions=INSTRUCTIONS, tools=tools)
    history = SMALL_TALK
    with using_session(session), suppress(BadRequestError):
        for prompt in PROMPTS:
            result = Runner.run_sync(agent, [*history, {"role": "user", "content": prompt}])
            history = result.to_input_list()

def chat_with_langgraph(session):
    from langchain.agents import create_agent
    from langchain_core.tools import StructuredTool, ToolException
    from langchain_openai import ChatOpenAI
    from langgraph.checkpoint.memory import InMemorySaver

    tools = [StructuredTool.from_function(refund_tool(ToolException), handle_tool_error=True)]
    model = ChatOpenAI(model=MODEL, use_responses_api=True)
    agent = create_agent(model, tools, system_prompt=INSTRUCTIONS, checkpointer=InMemorySaver())
    with suppress(BadRequestError):
        for prompt in PROMPTS:
            agent.invoke({"messages": [("user", prompt)]}, {"configurable": {"thread_id": session}})
